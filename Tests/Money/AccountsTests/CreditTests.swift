import Leases
import Market
import NodeCore
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures

@Suite("What renters may cost a provider")
struct CreditTests {
  private let keys = (10..<20).map { Identity(seed: [UInt8](repeating: $0, count: 32)) }

  @Test("a long lease runs on credit, is paused at the limit, and continues when it is paid")
  func payAsYouGo() {
    var shop = Shop()
    let sale = shop.sell(minutes: 24 * 60)
    #expect(shop.state(sale) == .ready, "it is let in early")
    shop.run(to: 310)
    // Five minutes of early entry count against the limit too.
    #expect(shop.state(sale) == .paused && (19_600_000...19_666_667).contains(shop.owed(by: renter)))
    shop.restart()
    #expect(shop.state(sale) == .paused)
    shop.receive(10 * dollar)
    #expect(shop.state(sale) == .ready)
  }

  @Test("a restart forgives no stranger the hours that its paused lease has held")
  func pauseAcrossRestart() {
    var shop = Shop()
    let sale = shop.sell(minutes: 24 * 60)
    shop.run(to: 340)
    let spent = shop.core.accounts.strangerBudget.spentMicros
    #expect(shop.state(sale) == .paused && spent > 22 * dollar)
    shop.restart()
    shop.run(to: 342)
    #expect(shop.core.accounts.strangerBudget.spentMicros >= spent)
  }

  @Test("a bill for the whole window forgives no stranger the hours that its paused lease has held")
  func pauseBeforeWholeBill() {
    var shop = Shop { $0.earlyEnd = .wholeWindow }
    let sale = shop.sell(minutes: 24 * 60)
    shop.run(to: 340)
    let spent = shop.core.accounts.strangerBudget.spentMicros
    #expect(shop.state(sale) == .paused && spent > 22 * dollar)
    shop.run(to: 420)
    #expect(shop.core.leases.lease(sale.trade)?.record.hasEnd == true)
    #expect(shop.core.accounts.strangerBudget.spentMicros >= spent)
  }

  @Test("the limit applies across leases, and none gets a notice period of its own")
  func manyLeases() {
    var shop = Shop { $0.rules.coverWithinMilliseconds = 30 * day }
    for slot in Int64(0)..<40 { shop.sell(from: slot * 15 * minute, minutes: 15) }
    shop.run(to: 610)
    #expect((19 * dollar...20 * dollar).contains(shop.owed(by: renter)))
  }

  @Test(
    "a booking beyond the cover lapses at its deadline, also across a restart, unless it is paid", arguments: [0, 20])
  func lapse(paid: Int64) {
    var shop = Shop()
    let covered = shop.sell(from: day, minutes: 60)
    let sale = shop.sell(from: 2 * day, minutes: 480)
    #expect(shop.lease(covered)?.coverDeadline == nil && shop.lease(sale)?.coverDeadline == start + 55 * minute)
    shop.run(to: 30)
    shop.restart()
    if paid > 0 { shop.receive(paid * dollar) }
    shop.run(to: 54)
    #expect(shop.state(sale) == .scheduled)
    shop.run(to: 56)
    #expect(shop.state(sale)?.isOver == (paid == 0) && shop.state(covered) == .scheduled)
  }

  @Test("the extension of a running lease is paid as it goes, and that of a later booking is not")
  func extensions() {
    var shop = Shop()
    let running = shop.sell(minutes: 120)
    let later = shop.sell(from: day, minutes: 15)
    let ofRunning = shop.sell(from: 120 * minute, minutes: 600, continuing: running)
    let ofLater = shop.sell(from: day + 15 * minute, minutes: 600, continuing: later)
    shop.run(to: 90)
    #expect(shop.state(ofRunning) == .scheduled && shop.state(ofLater)?.isOver == true)
  }

  @Test("without credit for strangers there is no shell and no reservation beyond what is paid")
  func payFirst() {
    var shop = Shop { $0.strangerMicros = 0 }
    #expect(shop.allowance(of: renter) == CreditLimits.Allowance.none)
    let unpaid = shop.sell(minutes: 15)
    #expect(shop.state(unpaid)?.isOver == true && shop.running.isEmpty)
    shop.receive(4 * dollar)
    #expect(shop.allowance(of: renter) == .upTo(micros: 4 * dollar))
    let paid = shop.sell(minutes: 60)
    #expect(shop.allowance(of: renter) == CreditLimits.Allowance.none && shop.running.isEmpty, "no early entry")
    shop.run(to: 59)
    #expect(shop.state(paid) == .ready && shop.lease(paid)?.record.reading?.pause == nil)
  }

  @Test("strangers share one budget, which a restart does not refill and a month does; known nodes are outside of it")
  func budget() {
    var shop = Shop {
      $0.strangersMicros = 50 * dollar
      $0.known = [keys[9].nodeID]
    }
    for key in keys.prefix(2) { shop.sell(to: key, minutes: 270) }
    shop.run(to: 275)
    shop.restart()
    guard case .upTo(let micros) = shop.allowance(of: keys[2]) else {
      Issue.record("a third stranger may buy \(shop.allowance(of: keys[2]))")
      return
    }
    #expect((13 * dollar...14 * dollar).contains(micros) && shop.allowance(of: keys[9]) == .any)
    shop.skip(20 * day)
    shop.restart()
    #expect(shop.allowance(of: keys[2]) == .upTo(micros: micros))
    shop.skip(11 * day)
    #expect(shop.allowance(of: keys[2]) == .any)
  }

  @Test("the allow list and the block list decide who may buy, under any key")
  func lists() {
    let shop = Shop {
      $0.allowed = [keys[0].nodeID, keys[1].nodeID]
      $0.blocked = [keys[1].nodeID]
      $0.known = [keys[2].nodeID]
    }
    #expect(keys.prefix(4).map { shop.allowance(of: $0) == .any } == [true, false, true, false])
    var books = Books(policy: shop.core.accounts.policy)
    books.post(.handedOver(from: keys[1].nodeID, to: keys[5].nodeID), to: 0)
    books.post(.handedOver(from: keys[0].nodeID, to: keys[6].nodeID), to: 0)
    #expect([5, 6].map { books.accounts(0).creditStatus(of: keys[$0].nodeID).sells } == [false, true])
  }
}
