import Gossip
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Leases
@testable import Payments

@Suite("A lease after a restore")
struct RestoredLeaseTests {
  private let sale = makeSale()

  /// A ledger that knows only the trade, and whose settings bill whole windows.
  private func restored(_ party: Party, rows: [StoredRow]? = nil) -> (LedgerCore, [LedgerEffect]) {
    var policy = MoneyPolicy()
    policy.hasWorker = true
    var ledger = LedgerCore(
      identity: party == .provider ? provider : renter, network: networkID, currency: "USD", policy: policy,
      rows: rows ?? [], trades: [(sale, Charge.lease(sale, agreed: 0).receipt)], now: start)
    var effects: [LedgerEffect] = []
    if rows == nil { ledger.handle(.restored, now: start, into: &effects) }
    for event in [LedgerEvent.start, .greeted(sale.node(party.other), .worker)] {
      ledger.handle(event, now: start, into: &effects)
    }
    return (ledger, effects)
  }

  private func needsSetup(_ effects: [LedgerEffect]) -> Bool {
    effects.contains { if case .needsSetup = $0 { true } else { false } }
  }

  @Test("a renter signs a setup only once the provider has shown that it has none", arguments: [true, false])
  func setup(providerHasOne: Bool) {
    var (ledger, effects) = restored(.renter)
    ledger.handle(.lease(.setUp(Setup(trade: sale.trade, revision: 1))), now: start, into: &effects)
    #expect(!needsSetup(effects))
    #expect(ledger.leases.lease(sale.trade)?.record == LeaseRecord())

    var record = LeaseRecord()
    if providerHasOne { record.insert(sale.setup()) }
    let answer = LeaseMessage(trade: sale.trade, record: record).encoded()
    ledger.handle(.received(.lease(answer), from: provider.nodeID), now: start, into: &effects)
    #expect(needsSetup(effects) == !providerHasOne)

    let rows = effects.flatMap { if case .write(let rows, _) = $0 { rows } else { [StoredRow]() } }
    #expect(restored(.renter, rows: rows).0.leases.lease(sale.trade)?.isRestored == false)
  }

  @Test("a provider stops waiting for lost claims on a lease as soon as its renter has returned the account")
  func claimsReturned() {
    var policy = MoneyPolicy()
    policy.hasWorker = true
    var books = Books(policy: policy)
    let trades = [Charge.lease(sale, agreed: 0)]
    books.restart(1, trades: trades)
    books.restart(0, with: [], trades: trades, isRestored: true)
    books.post(.feedRecovering(true), to: 0)
    books.post(.tick(connected: []), to: 0)
    #expect(books.sides[0].core.leases.lease(sale.trade)?.encumbrance.isIncomplete == true)
    books.settle()
    #expect(books.sides[0].core.leases.lease(sale.trade)?.encumbrance.isIncomplete == false)
  }

  @Test("a lost term is the cheaper one, whatever the settings say", arguments: [Party.provider, .renter])
  func lostTerm(party: Party) {
    let lease = restored(party).0.leases.lease(sale.trade)
    #expect(lease?.earlyEnd == .timeUsed)
    #expect(lease?.isEarlyEndAssumed == true)
  }

  @Test("the owner can end a lease before it is compared", arguments: [Party.provider, .renter])
  func ownersEnd(party: Party) {
    var desk = Desk(party, at: start + minute)
    _ = desk.post(.settled(sale, origin: .restored), .givenUp(sale.trade, note: ""))
    #expect(desk.disk.hasEnd)
  }

  @Test("a provider meters a sleeping renter's container, and does not give it the setup in the backup")
  func sleepingRenter() {
    var record = LeaseRecord(sale.countersigned(checked: start))
    record.insert(sale.setup())
    var desk = Desk(.provider, at: start + 2 * minute)
    let effects = desk.post(
      .settled(sale, kept: record, origin: .restored), .workerConnected(running: [sale.trade: makeGPUs(2)]),
      .metered(sale.trade, Usage(since: start, until: desk.now)))
    #expect(!effects.contains { if case .prepare = $0 { true } else { false } })
    #expect(desk.disk.reading?.gpuSeconds == 240)
  }

  @Test("a renter whose files are lost is told, and leaves a whole window for the time used")
  func lostFiles() throws {
    var pair = try Pair(earlyEnd: .wholeWindow)
    pair.run(to: 10)
    var usage = Usage(since: start, until: pair.now)
    usage.filesLostAt = pair.now
    pair.post(.metered(pair.sale.trade, usage), to: 0)
    #expect(pair.desks[1].notes.filesLostAt == pair.now)

    pair.post(.givenUp(pair.sale.trade, note: ""), to: 1)
    pair.run(to: 61)
    #expect(pair.billedMinutes == 10)
    #expect(pair.agreedMinutes == [10, 10])
  }

  @Test("no shell opens on an emptied machine before the renter's node has heard of the loss")
  func lossComesFirst() throws {
    var pair = try Pair()
    pair.run(to: 10)
    var usage = Usage(since: start, until: pair.now)
    usage.filesLostAt = pair.now
    pair.isConnected = false
    pair.post(.metered(pair.sale.trade, usage), to: 0)
    let crossing = LeaseMessage(trade: pair.sale.trade, record: pair.desks[0].disk)
    pair.post(.received(crossing, from: renter.nodeID), to: 0)
    #expect(pair.desks[0].core.access(to: pair.sale.trade, now: pair.now) == .check)

    pair.isConnected = true
    pair.post(.met(renter.nodeID), to: 0)
    #expect(pair.desks[1].notes.filesLostAt == pair.now)
    #expect(pair.desks[0].core.access(to: pair.sale.trade, now: pair.now) == .shell)
  }
}
