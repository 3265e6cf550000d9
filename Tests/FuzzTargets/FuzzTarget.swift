/// A parser of untrusted bytes, with the properties that must hold for every input.
///
/// The same functions run under libFuzzer (`Tests/Fuzz`) and, with the committed inputs, as a test.
public enum FuzzTarget: String, CaseIterable, Sendable {
  /// The cutting of a TCP stream into frames.
  case frame
  /// Both sides of the handshake, and the session after it.
  case handshake
  /// Messages of a connected peer, and what a whole node does with them.
  case message
  /// An entry of a feed, and the operations in it.
  case entry
  /// A file of receipts.
  case receipt
  /// A message about a lease, an account or a stream, and what a ledger does with it.
  case ledger
  /// An invoice or credit note from a seller.
  case invoice
  /// A bulletin of any kind.
  case bulletin
  /// Messages and requests about relays, and what a relay does with them.
  case relay
  /// A Lightning invoice, its memo, or another node's message about it.
  case lightning
  /// A wallet's connection string, and what its relay and the wallet send.
  case walletConnect = "wallet-connect"
  /// A genesis file.
  case genesis
  /// The JSON body of a request to the node's API, up to the order that is signed.
  case apiBody = "api-body"
  /// A line that is typed at the console.
  case console
  /// A template, which is also a task file.
  case template

  /// What happened to an input. Both outcomes are correct; a test checks that the committed inputs reach both.
  public enum Verdict: Hashable, Sendable {
    /// All of it was accepted.
    case accepted
    /// It was refused with an error.
    case refused
  }

  /// Parses `input` and checks the properties.
  ///
  /// - Throws: ``BrokenProperty`` when one does not hold. A trap is a finding as well.
  public func run(_ input: [UInt8]) throws(BrokenProperty) -> Verdict {
    switch self {
    case .frame: try FrameCheck.run(input)
    case .handshake: try HandshakeCheck.run(input)
    case .message: try MessageCheck.run(input)
    case .entry: try EntryCheck.run(input)
    case .receipt: try ReceiptCheck.run(input)
    case .ledger: try LedgerCheck.run(input)
    case .invoice: try InvoiceCheck.run(input)
    case .bulletin: try BulletinCheck.run(input)
    case .relay: try RelayCheck.run(input)
    case .lightning: try LightningCheck.run(input)
    case .walletConnect: try WalletConnectCheck.run(input)
    case .genesis: try GenesisCheck.run(input)
    case .apiBody: try APIBodyCheck.run(input)
    case .console: try ConsoleCheck.run(input)
    case .template: try TemplateCheck.run(input)
    }
  }
}

/// A property that must hold for every input and did not.
public struct BrokenProperty: Error, CustomStringConvertible {
  /// What did not hold.
  public let description: String
}

/// Throws when `condition` does not hold; `claim` describes the failure.
func require(_ condition: Bool, _ claim: @autoclosure () -> String) throws(BrokenProperty) {
  if !condition { throw BrokenProperty(description: claim()) }
}

/// Splits an input into parts, each behind its length in two bytes as in a frame; the last may be cut short.
func parts(of input: ArraySlice<UInt8>) -> [ArraySlice<UInt8>] {
  var rest = input
  var parts: [ArraySlice<UInt8>] = []
  while rest.count >= 2 {
    let length = Int(rest[rest.startIndex]) << 8 | Int(rest[rest.startIndex + 1])
    parts.append(rest.dropFirst(2).prefix(length))
    rest = rest.dropFirst(2 + length)
  }
  return parts
}
