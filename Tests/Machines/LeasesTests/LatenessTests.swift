import Market
import Records
import Settlement
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("A renter that comes late")
struct LatenessTests {
  private let sale = makeSale()
  private var desks = [Desk(.provider), Desk(.renter)]
  private var notes = LeaseNotes()
  private var isRenterUp = false
  private var isReachable = true

  init() {
    notes.paysForLateness = true
    post(.settled(sale, kept: kept, notes: LeaseNotes()), to: 0)
    post(.workerConnected(running: [sale.trade: makeGPUs(2)]), to: 0)
  }

  private var kept: LeaseRecord {
    var record = LeaseRecord(sale.ready())
    record.insert(sale.setup())
    return record
  }

  private var agreedMinutes: [Int64] { desks.map { ($0.disk.agreedReading?.reading.gpuSeconds ?? 0) / 120 } }

  private mutating func post(_ event: LeaseEvent, to side: Int) {
    guard side == 0 || isRenterUp else { return }
    for effect in desks[side].post(event) {
      switch effect {
      case .send(let message, _):
        post(.received(message, from: side == 0 ? provider.nodeID : renter.nodeID), to: 1 - side)
      case .check(let ready, _): post(.checked(ready, isReachable ? .found(makeGPUs(2)) : .unreachable), to: side)
      case .look(let trade): post(.looked(trade, .succeeded), to: side)
      default: break
      }
    }
  }

  private mutating func startRenter() {
    isRenterUp = true
    post(.settled(sale, kept: kept, notes: notes), to: 1)
  }

  private mutating func run(to minutes: Int64) {
    while desks[0].now < start + minutes * minute {
      for side in 0...1 { desks[side].now = desks[side].now + 10 * second }
      post(.metered(sale.trade, Usage(since: start, until: desks[0].now)), to: 0)
      for side in 0...1 { post(.timer, to: side) }
    }
  }

  @Test("it pays for the time in which the machine has waited for its node")
  mutating func late() {
    run(to: 13)
    startRenter()
    run(to: 20)
    #expect(agreedMinutes == [20, 20])
  }

  @Test("it pays nothing for a wait in which its node could not get in")
  mutating func lockedOut() {
    isReachable = false
    startRenter()
    run(to: 13)
    isReachable = true
    run(to: 21)
    #expect(desks[1].disk.ready?.check?.lateMilliseconds == 0 && agreedMinutes == [7, 7])
  }

  @Test("a node that was asleep is late too")
  mutating func asleep() {
    isReachable = false
    startRenter()
    isRenterUp = false
    run(to: 10)
    (isRenterUp, isReachable) = (true, true)
    run(to: 20)
    #expect(agreedMinutes.allSatisfy { (19...20).contains($0) })
  }

  @Test("it does not pay for the time before the provider was back")
  mutating func providerWasDown() {
    run(to: 8)
    post(.workerConnected(running: [sale.trade: makeGPUs(2)]), to: 0)
    run(to: 13)
    startRenter()
    run(to: 20)
    #expect(agreedMinutes == [12, 12])
  }

  @Test("a lease that was bought under the earlier rule is billed from its check")
  mutating func earlierTerms() {
    notes = LeaseNotes()
    run(to: 13)
    startRenter()
    run(to: 20)
    #expect(agreedMinutes == [7, 7])
  }
}
