import Foundation
import NodeCrypto

/// The signatures, checks, syncs and messages that one trade needs until its receipt is durable on both sides, and nothing
/// else. Each party is one thread, which sleeps until its next message arrives.
///
/// | step | party | verifies | signs | syncs | sends to |
/// |---|---|---|---|---|---|
/// | command | client | | | | taker |
/// | bid and proposal | taker | | terms, entry | 1 | maker |
/// | acceptance | maker | terms, entry | acceptance, entry | 1 | taker |
/// | receipt | taker | acceptance, entry | entry | 1 | client |
struct BareSettlement {
  private let client: LoopbackSocket

  /// Starts the two parties, which write to files whose names begin with `path`. They end with this value.
  init(file path: String, network: NetworkID) throws {
    let (client, toClient) = try LoopbackSocket.pair()
    let (toMaker, toTaker) = try LoopbackSocket.pair()
    let takerKey = Identity.generate()
    let makerKey = Identity.generate()
    self.client = client

    Self.startThread {
      let taker = try BareParty(takerKey, counterparty: makerKey.nodeID, file: path + "-taker", network: network)
      while try toClient.receive(count: BareParty.entry.count) != nil {
        try toMaker.send(taker.commit(stating: .terms))
        guard try taker.receive(.acceptance, from: toMaker) else { return }
        try toClient.send(taker.commit())
      }
    }
    Self.startThread {
      let maker = try BareParty(makerKey, counterparty: takerKey.nodeID, file: path + "-maker", network: network)
      while try maker.receive(.terms, from: toTaker) {
        try toTaker.send(maker.commit(stating: .acceptance))
      }
    }
  }

  /// Settles one trade, and returns the seconds that it took.
  func run() throws -> Double {
    try Spent.measure {
      try client.send(BareParty.entry)
      guard try client.receive(count: BareParty.entry.count) != nil else {
        throw NodeBenchmarkError.wrong(what: "the floor's taker has not answered")
      }
    }.wall
  }

  private static func startThread(_ party: @escaping @Sendable () throws -> Void) {
    Thread.detachNewThread {
      do {
        try party()
      } catch {
        preconditionFailure("a party of the floor has failed: \(error)")
      }
    }
  }
}

/// The key and the file of one side of a ``BareSettlement``.
private final class BareParty {
  /// As long as an entry with what a trade needs, and as the terms or the acceptance in it.
  static let entry = [UInt8](repeating: 7, count: 600)
  private static let statement = [UInt8](repeating: 8, count: 300)
  private static let signatureBytes = 64

  private let identity: Identity
  private let counterparty: VerifyingKey
  private let network: NetworkID
  private let file: Int32

  init(_ identity: Identity, counterparty: NodeID, file path: String, network: NetworkID) throws {
    self.identity = identity
    self.counterparty = try VerifyingKey(counterparty)
    self.network = network
    file = try NodeBenchmarkError.check("open", open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600))
  }

  deinit { close(file) }

  /// Signs an entry and the statement in it, and syncs the result.
  ///
  /// - Returns: the signatures, padded to the length of an entry.
  func commit(stating domain: SigningDomain? = nil) throws -> [UInt8] {
    var message = identity.sign(Self.entry, domain: .entry, network: network).bytes
    if let domain { message += identity.sign(Self.statement, domain: domain, network: network).bytes }
    message += Self.entry.dropFirst(message.count)
    try NodeBenchmarkError.check("write", write(file, message, message.count))
    try NodeBenchmarkError.check("fdatasync", fdatasync(file))
    return message
  }

  /// Waits for what the counterparty has committed, and verifies it.
  ///
  /// - Returns: false when the counterparty has ended.
  func receive(_ domain: SigningDomain, from socket: LoopbackSocket) throws -> Bool {
    guard let message = try socket.receive(count: Self.entry.count) else { return false }
    try verify(message[...], over: Self.entry, domain: .entry)
    try verify(message.dropFirst(Self.signatureBytes), over: Self.statement, domain: domain)
    return true
  }

  private func verify(_ bytes: ArraySlice<UInt8>, over text: [UInt8], domain: SigningDomain) throws {
    guard let signature = Signature(bytes: bytes.prefix(Self.signatureBytes)),
      counterparty.isValid(signature, over: text, domain: domain, network: network)
    else { throw NodeBenchmarkError.wrong(what: "a signature of the floor is not valid") }
  }
}
