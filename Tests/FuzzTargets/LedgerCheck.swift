import Accounts
import Gossip
import Leases
import Market
import NodeCrypto
import Records
import Settlement

/// An input is a byte that selects a parser, and a message for it.
///
/// What is read has one encoding. The provider's ledger takes any message from the buyer without a trap, can read back
/// what it stores, and counts no money that both have not signed: no input has a reading or a payment with two signatures.
public enum LedgerCheck {
  /// The parsers, by the input's first byte.
  public enum Parser: UInt8, CaseIterable {
    case lease, account, savedLease, streamOpening, streamAnswer
  }

  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    guard let parser = input.first.flatMap(Parser.init) else { return .refused }
    let bytes = Array(input.dropFirst())
    let isRead: Bool
    switch parser {
    case .lease:
      isRead = try hasOneEncoding(LeaseMessage.self, bytes)
      try deliver(.lease(bytes))
    case .account:
      isRead = try hasOneEncoding(AccountMessage.self, bytes)
      try deliver(.account(bytes))
    case .savedLease: isRead = (try? SavedLease(decoding: bytes)) != nil
    case .streamOpening: isRead = try hasOneEncoding(StreamOpening.self, bytes)
    case .streamAnswer: isRead = try hasOneEncoding(StreamAnswer.self, bytes)
    }
    return isRead ? .accepted : .refused
  }

  /// - Returns: whether the bytes can be read.
  private static func hasOneEncoding<Value: WireCoded>(_ type: Value.Type, _ bytes: [UInt8]) throws(BrokenProperty)
    -> Bool
  {
    guard let value = try? Value(decoding: bytes) else { return false }
    try require(value.encoded() == bytes, "a \(Value.self) has two encodings")
    return true
  }

  /// A lease of an hour between the two nodes of the vectors.
  public static let trade: (sale: Sale, receipt: Receipt) = {
    let network = FuzzMarket.genesis.networkID
    let terms = Terms(
      offer: Blake2b.hash([1]), bid: Blake2b.hash([2]), provider: FuzzMarket.provider.nodeID,
      buyer: FuzzMarket.buyer.nodeID, takerSide: .bid, gpuClass: "h100-sxm-80g", gpus: 1, start: FuzzMarket.start,
      end: FuzzMarket.start + 3_600_000, price: Price(micros: 2_000_000), total: Amount(micros: 2_000_000),
      currency: "USD", deadline: FuzzMarket.start - 1000, makerSequence: 1, makerHead: Blake2b.hash([3]),
      nonce: Terms.Nonce(high: 1, low: 2))
    let sale = Sale(terms, memoryMiB: 0)
    let proposal = terms.signed(by: FuzzMarket.buyer, network: network)
    let acceptance = Acceptance(trade: sale.trade, time: terms.deadline, sequence: 2, previous: terms.makerHead)
      .signed(by: FuzzMarket.provider, network: network)
    let receipt = Receipt(
      termsBytes: proposal.bytes, takerSignature: proposal.signature, acceptanceBytes: acceptance.bytes,
      makerSignature: acceptance.signature)
    return (sale, receipt)
  }()

  private static func ledger(rows: [StoredRow]) -> LedgerCore {
    var policy = MoneyPolicy()
    policy.hasWorker = true
    return LedgerCore(
      identity: FuzzMarket.provider, network: FuzzMarket.genesis.networkID, currency: "USD", policy: policy, rows: rows,
      trades: [trade], now: FuzzMarket.start)
  }

  private static func deliver(_ message: CounterpartyMessage) throws(BrokenProperty) {
    let buyer = FuzzMarket.buyer.nodeID
    var core = ledger(rows: [])
    var rows: [StoredRow] = []
    var events: ArraySlice<LedgerEvent> = [
      .start, .greeted(buyer, .byHand), .lease(.workerConnected(running: [:])),
      .received(message, from: buyer),
    ]
    var steps = 0
    while let event = events.popFirst() {
      steps += 1
      try require(steps < 100, "the ledger keeps writing")
      var effects: [LedgerEffect] = []
      core.handle(event, now: FuzzMarket.start + 60_000, into: &effects)
      for case .write(let written, let token) in effects {
        rows += written
        if let token { events.append(.written(token)) }
      }
    }
    try require(core.accounts.journal(of: buyer).agreed.net == 0, "money counts that only one node has signed")
    try require(ledger(rows: rows).storeFaults.isEmpty, "what the ledger has stored cannot be read")
  }
}
