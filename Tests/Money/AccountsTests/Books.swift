import Leases
import Lightning
import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

/// The ledgers of the provider (0) and the renter (1), with their disks and what is under way.
struct Books {
  struct Side {
    var core: LedgerCore
    var disk: [[UInt8]: StoredRow] = [:]
    var writing: [(rows: [StoredRow], token: WriteToken?)] = []
    /// A later message takes the place of one that has not arrived.
    var sending: [UInt8]?
    /// What the Lightning wallet has not answered yet.
    var calls: [LightningCall] = []

    /// The payments on disk.
    var payments: [SignedPayment] {
      StoredLedger(Array(disk.values)).accounts.flatMap(\.sortedEntries).compactMap(\.payment).sorted()
    }
  }

  static let keys = [provider, renter]
  private var identities = keys
  private var formerKeys: [[NodeID]] = [[], []]
  var sides: [Side] = []
  var now = start
  var faultsLeft = 0
  var isConnected = true
  var policies = [MoneyPolicy(), MoneyPolicy()]
  private(set) var refusals = 0

  init(policy: MoneyPolicy = MoneyPolicy()) {
    policies[0] = policy
    sides = (0...1).map { Side(core: core($0, rows: [], trades: [])) }
    for side in 0...1 { post(.start, to: side) }
    greet()
  }

  private func core(_ side: Int, rows: [StoredRow], trades: [Charge]) -> LedgerCore {
    LedgerCore(
      identity: identities[side], formerKeys: formerKeys[side], network: networkID, currency: "USD",
      policy: policies[side], rows: rows,
      trades: trades.map { ($0.sale, $0.receipt) }, now: now)
  }

  private mutating func greet() {
    for side in 0...1 { post(.greeted(identities[1 - side].nodeID, .byHand), to: side) }
  }

  func accounts(_ side: Int) -> AccountCore { sides[side].core.accounts }
  func journal(_ side: Int) -> Journal { accounts(side).journal(of: identities[1 - side].nodeID) }
  var balances: [Int64] { [0, 1].map { journal($0).agreed.net } }

  func payment(_ micros: Int64) -> Payment {
    accounts(1).draft(.payment, with: provider.nodeID, micros: micros, now: now)
  }

  private mutating func carryOut(_ effects: [LedgerEffect], of side: Int) {
    for effect in effects {
      switch effect {
      case .write(let rows, let token): sides[side].writing.append((rows, token))
      case .send(.account(let bytes), let node) where node == identities[1 - side].nodeID:
        let sent = (try? AccountMessage(decoding: bytes))?.sortedEntries.compactMap(\.payment)
        if sent == nil { Issue.record("a message is unreadable or too long") }
        if let sent, !sent.isEmpty, !Set(sent).isSubset(of: sides[side].payments) {
          Issue.record("sent, and not on disk")
        }
        sides[side].sending = bytes
      case .callWallet(let call): sides[side].calls.append(call)
      case .refuse: refusals += 1
      default: break
      }
    }
  }

  mutating func post(_ event: LedgerEvent, to side: Int) {
    var effects: [LedgerEffect] = []
    sides[side].core.handle(event, now: now, into: &effects)
    carryOut(effects, of: side)
  }

  mutating func receive(_ entries: AccountEntry..., from sender: Identity = renter, on side: Int = 0) {
    post(.received(.account(AccountMessage(entries: entries).encoded()), from: sender.nodeID), to: side)
  }

  mutating func perform(_ action: AccountAction, by side: Int) throws {
    var effects: [LedgerEffect] = []
    try sides[side].core.perform(action, now: now, into: &effects)
    carryOut(effects, of: side)
  }

  /// Has a side sign something about a claim, and lets the other side answer.
  mutating func change<Value>(_ side: Int, _ body: (inout LedgerCore, Timestamp, inout [LedgerEffect]) throws -> Value)
    rethrows -> Value
  {
    var effects: [LedgerEffect] = []
    let value = try body(&sides[side].core, now, &effects)
    carryOut(effects, of: side)
    settle()
    return value
  }

  mutating func note(_ payment: Payment, by side: Int = 1) throws {
    try perform(.note(payment), by: side)
    settle()
  }

  mutating func answer(_ payment: Payment, wasReceived: Bool = true) throws {
    try perform(.answer(payment, wasReceived: wasReceived), by: 0)
    settle()
  }

  /// Starts a side with these rows and the trades of its feed. The connection ends, and what is under way with it.
  mutating func restart(_ side: Int, with rows: [StoredRow], trades: [Charge] = [], isRestored: Bool = false) {
    sides[side] = Side(core: core(side, rows: rows, trades: trades))
    store(rows, on: side)
    if isRestored { post(.restored, to: side) }
    post(.start, to: side)
    greet()
  }

  mutating func restart(_ side: Int, trades: [Charge] = []) {
    restart(side, with: Array(sides[side].disk.values), trades: trades)
  }

  /// Restarts a side with a new key, and tells the other side.
  mutating func rotate(_ side: Int, to successor: Identity) {
    let former = identities[side].nodeID
    formerKeys[side].insert(former, at: 0)
    identities[side] = successor
    post(.handedOver(from: former, to: successor.nodeID), to: 1 - side)
    restart(side)
    heal()
  }

  private mutating func store(_ rows: [StoredRow], on side: Int) {
    for row in rows { sides[side].disk[[UInt8(row.kind.rawValue)] + row.key] = row.bytes == nil ? nil : row }
  }

  func after(_ change: (inout Books) -> Void) -> Books {
    var next = self
    change(&next)
    return next
  }

  private mutating func finishWrite(on side: Int) {
    let write = sides[side].writing.removeFirst()
    store(write.rows, on: side)
    if let token = write.token { post(.written(token), to: side) }
  }

  private mutating func deliver(from side: Int) {
    guard let bytes = sides[side].sending.take(), isConnected else { return }
    post(.received(.account(bytes), from: identities[side].nodeID), to: 1 - side)
  }

  /// What can come next without a fault.
  var steps: [Books] {
    (0...1).flatMap { side in
      (sides[side].writing.isEmpty ? [] : [after { $0.finishWrite(on: side) }])
        + (sides[side].sending == nil ? [] : [after { $0.deliver(from: side) }])
    }
  }

  /// What can go wrong next: a crash, a lost disk, a message that is lost or doubled.
  var faults: [Books] {
    guard faultsLeft > 0 else { return [] }
    var all: [Books] = []
    for (side, node) in sides.enumerated() {
      all += [after { $0.restart(side) }, after { $0.restart(side, with: [], isRestored: true) }]
      guard let bytes = node.sending else { continue }
      all.append(after { $0.sides[side].sending = nil })
      all.append(after { $0.post(.received(.account(bytes), from: identities[side].nodeID), to: 1 - side) })
    }
    return all.map { $0.after { $0.faultsLeft -= 1 } }
  }

  /// Equal for two moments with the same disks, writes, messages and progress of the comparison.
  var fingerprint: [AnyHashable] {
    sides.enumerated().flatMap { side, node -> [AnyHashable] in
      let account = node.core.accounts.accounts[identities[1 - side].nodeID]
      return [
        node.disk, node.writing.map(\.rows), node.sending, account?.theirs, account?.replica.isShared,
        account?.replica.questionCount, faultsLeft,
      ]
    }
  }

  mutating func settle() {
    for _ in 0..<10_000 {
      guard let side = (0...1).first(where: { !sides[$0].writing.isEmpty || sides[$0].sending != nil }) else { return }
      if sides[side].writing.isEmpty { deliver(from: side) } else { finishWrite(on: side) }
    }
    Issue.record("the two nodes never stop talking")
  }

  /// Lets enough time pass for every question to be asked again.
  mutating func heal() {
    settle()
    now = now + 10 * minute
    for side in [1, 0] {
      post(.tick(connected: []), to: side)
      settle()
    }
  }
}

extension Charge {
  /// A lease at 4 USD an hour, of which `agreed` minutes are signed by both and `billed` by the provider.
  static func lease(_ sale: Sale, agreed: Int64, billed: Int64 = 0) -> Charge {
    let isReversed = sale.terms.provider == renter.nodeID
    let seller = isReversed ? renter : provider
    let buyer = isReversed ? provider : renter
    func reading(_ minutes: Int64, number: Int64) -> SignedReading {
      let time = sale.terms.start + minutes * minute
      let reading = Reading(trade: sale.trade, number: number, time: time, gpuSeconds: minutes * 120)
      return SignedReading(reading, by: seller, as: .provider, network: networkID)
    }
    var record = LeaseRecord()
    if agreed > 0 {
      record.insert(reading(agreed, number: 1).countersigned(by: buyer, as: .renter, network: networkID))
    }
    if billed > agreed { record.insert(reading(billed, number: 2)) }
    let terms = sale.terms.signed(by: buyer, network: networkID)
    let acceptance = Acceptance(
      trade: sale.trade, time: sale.terms.deadline, sequence: 8, previous: sale.terms.makerHead
    )
    .signed(by: seller, network: networkID)
    let receipt = Receipt(
      termsBytes: terms.bytes, takerSignature: terms.signature, acceptanceBytes: acceptance.bytes,
      makerSignature: acceptance.signature)
    return Charge(sale, receipt: receipt, record: record)
  }

  /// The row in which the node of its lease keeps it.
  var row: StoredRow {
    StoredRow(.lease, key: sale.trade.bytes, bytes: SavedLease(trade: sale.trade, record: record, notes: nil).encoded())
  }
}
