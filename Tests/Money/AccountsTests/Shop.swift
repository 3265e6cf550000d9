import Gossip
import Leases
import Market
import NodeCore
import NodeCrypto
import Records
import Settlement

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

/// A provider's ledger with a prompt disk and worker, and renters that sign everything and pay nothing by themselves.
struct Shop {
  private(set) var core: LedgerCore
  private(set) var now = start - 5 * minute
  private(set) var limits = CreditLimits()
  /// The leases that the worker runs, and since when.
  private(set) var running: [TradeID: Timestamp] = [:]
  var isWorkerAway = false
  private var rows: [[UInt8]: StoredRow] = [:]
  private var trades: [(sale: Sale, receipt: Receipt)] = []
  private var renters: [NodeID: Identity] = [:]
  private var policy = MoneyPolicy()

  init(_ configure: (inout MoneyPolicy) -> Void = { _ in }) {
    policy.hasWorker = true
    policy.earlyEnd = .wholeWindow
    policy.resale?.takesPledges = true
    configure(&policy)
    core = LedgerCore(identity: provider, network: networkID, currency: "USD", policy: policy, now: now)
    restart()
  }

  mutating func restart(after milliseconds: TimeSpan = 0, newKey: Identity? = nil) {
    now = now + milliseconds
    core = LedgerCore(
      identity: newKey ?? provider, formerKeys: newKey == nil ? [] : [provider.nodeID], network: networkID,
      currency: "USD", policy: policy, rows: Array(rows.values), trades: trades,
      now: now)
    post(.start)
    if !isWorkerAway { post(.lease(.workerConnected(running: running.mapValues { _ in makeGPUs(2) }))) }
  }

  /// The accounts of a customer that has received everything.
  func accounts(of key: Identity) -> AccountCore {
    let entries = core.accounts.accounts[key.nodeID].map { Array($0.record.entries) } ?? []
    let row = StoredRow(.account, key: [], bytes: AccountMessage(entries: entries).encoded())
    return LedgerCore(identity: key, network: networkID, currency: "USD", policy: policy, rows: [row], now: now)
      .accounts
  }

  func allowance(of key: Identity) -> CreditLimits.Allowance { limits.buyers[key.nodeID] ?? limits.otherBuyers }
  func lease(_ sale: Sale) -> LeaseView? { core.leases.lease(sale.trade) }
  func state(_ sale: Sale) -> LeaseState? { lease(sale)?.state(now: now) }
  func owed(by key: Identity) -> Int64 { core.accounts.journal(of: key.nodeID).creditGiven }

  /// Sells two GPUs at 4 USD an hour together.
  @discardableResult
  mutating func sell(
    to key: Identity = renter, from: TimeSpan = 0, minutes: Int64, continuing former: Sale? = nil,
    offer: OrderID? = nil,
    takerSide: Side = .bid
  ) -> Sale {
    var terms = makeSale(from: from, minutes: minutes, number: UInt64(trades.count)).terms
    terms.buyer = key.nodeID
    terms.takerSide = takerSide
    terms.offer = offer ?? terms.offer
    let sale = Sale(terms, memoryMiB: 80_000)
    renters[key.nodeID] = key
    trades.append((sale, Charge.lease(sale, agreed: 0).receipt))
    post(.traded(sale, trades[trades.count - 1].receipt))
    var record = LeaseRecord()
    let setup = Setup(trade: sale.trade, revision: 1, continues: former?.trade)
    record.insert(SignedSetup(setup, by: key, as: .renter, network: networkID))
    post(.received(.lease(LeaseMessage(trade: sale.trade, record: record).encoded()), from: key.nodeID))
    return sale
  }

  mutating func receive(_ micros: Int64, from key: Identity = renter) {
    let payment = Payment(
      .payment, payer: key.nodeID, payee: provider.nodeID, reference: "R\(now)", time: now, micros: micros,
      currency: "USD")
    let signed = SignedPayment.signed(payment, by: key, network: networkID).confirmed(by: provider, network: networkID)
    post(.received(.account(AccountMessage(entries: [.payment(signed)]).encoded()), from: key.nodeID))
  }

  mutating func run(to minutes: Int64) {
    while now < start + minutes * minute {
      now = min(now + 20 * second, core.nextWake ?? .maximum)
      for (trade, since) in running { post(.lease(.metered(trade, Usage(since: since, until: now)))) }
      post(.timer)
    }
  }

  mutating func skip(_ milliseconds: TimeSpan) {
    now = now + milliseconds
    post(.timer)
    post(.tick(connected: []))
  }

  mutating func perform(_ action: AccountAction) throws {
    var effects: [LedgerEffect] = []
    try core.perform(action, now: now, into: &effects)
    for effect in effects {
      for event in carryOut(effect) { post(event) }
    }
  }

  mutating func post(_ first: LedgerEvent) {
    var events = [first][...]
    while let event = events.popFirst() {
      var effects: [LedgerEffect] = []
      core.handle(event, now: now, into: &effects)
      for effect in effects { events += carryOut(effect) }
    }
  }

  private mutating func carryOut(_ effect: LedgerEffect) -> [LedgerEvent] {
    switch effect {
    case .write(let written, let token):
      for row in written { rows[[UInt8(row.kind.rawValue)] + row.key] = row }
      return token.map { [.written($0)] } ?? []
    case .limits(let new): limits = new
    case .lease where isWorkerAway: break
    case .lease(.prepare(let sale, _, _, let former, _)) where former == nil:
      running[sale.trade] = running[sale.trade] ?? now
      return [.lease(.worker(sale.trade, .prepared(makeGPUs(2))))]
    case .lease(.stop(let trade)):
      running[trade] = nil
      return [.lease(.worker(trade, .stopped))]
    case .send(.lease(let bytes), let node):
      guard var message = try? LeaseMessage(decoding: bytes), let key = renters[node], message.asks else { break }
      if let ready = message.record.ready, ready.check == nil {
        let check = Check(of: ready.ready, time: now, found: makeGPUs(2))
        message.record.insert(ready.countersigned(check, by: key, network: networkID))
      }
      if let claim = message.record.unconfirmedReading {
        message.record.insert(claim.countersigned(by: key, as: .renter, network: networkID))
      }
      return [.received(.lease(LeaseMessage(trade: message.trade, record: message.record).encoded()), from: node)]
    default: break
    }
    return []
  }
}
