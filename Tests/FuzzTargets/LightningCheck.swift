import Lightning
import Market
import NodeCrypto
import Records
import WalletConnect

/// An input is a BOLT 11 invoice, a memo, or a node's message about Lightning.
///
/// A changed invoice would only fail its checksum, so the input is also tried as the data under a correct one.
enum LightningCheck {
  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let text = String(decoding: input, as: UTF8.self)
    let prefix = input.prefix { $0 != UInt8(ascii: " ") }
    let values = input.dropFirst(prefix.count + 1).map { $0 & 31 }
    let checksummed = Bech32(prefix: String(decoding: prefix, as: UTF8.self), values: values).text
    let invoices = [text, checksummed].compactMap { try? LightningInvoice($0) }
    for invoice in invoices {
      try require(invoice.millisatoshis ?? 1 > 0, "an amount is not positive")
      try require(invoice.expiry >= invoice.creationTime, "an invoice expires before it was made")
      try require(Bech32(invoice.text)?.text == invoice.text.lowercased(), "an invoice is not canonical")
    }
    let memo = InvoiceMemo(text)
    try require(memo.map { $0.text == text && $0.satoshis > 0 } ?? true, "a memo is not canonical")
    let message = try? LightningMessage(decoding: input)
    let again = message.flatMap { try? LightningMessage(decoding: $0.encoded()) }
    try require(again == message, "a message cannot be read back")
    return invoices.isEmpty && memo == nil && message == nil ? .refused : .accepted
  }
}

/// An input is a connection string, a relay's message, or the decrypted answer of a wallet. None may put a control
/// character into a message for the owner, or a line break into a request to the relay.
enum WalletConnectCheck {
  private static let key = "79be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798"
  private static let connection = try? WalletConnection("nostr+walletconnect://\(key)?relay=ws://a&secret=\(key)")

  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    guard let connection, let hash = PaymentHash(hex: key) else { throw BrokenProperty(description: "no connection") }
    let relays = (try? WalletConnection(String(decoding: input, as: UTF8.self)))?.relays ?? []
    var texts = relays.map { $0.authority + $0.target }
    var isAccepted = !relays.isEmpty

    var session = WalletSession(connection)
    let reception = session.receive(input)
    if case .closed(let reason) = reception { texts.append(reason) }
    isAccepted = isAccepted || reception != .nothing
    let history = WalletRequest.history(.outgoing, since: .zero, offset: 0)
    for request in [.describe, .balance, .lookUp(hash), history] {
      switch WalletAnswer(to: request, json: input) {
      case .failed(let reason), .refused(let reason): texts.append(reason)
      default: isAccepted = true
      }
    }
    try require(texts.allSatisfy { Field.isLine($0, atMost: .max) }, "a text has control characters")
    return isAccepted ? .accepted : .refused
  }
}
