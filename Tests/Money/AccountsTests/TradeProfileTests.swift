import Leases
import Market
import NodeCrypto
import Profiles
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("The profile that a trade keeps")
struct TradeProfileTests {
  private let charge = Charge.lease(makeSale(), agreed: 0)
  private var trade: TradeID { charge.sale.trade }
  private var books: Books

  init() {
    var policy = MoneyPolicy()
    policy.hasWorker = true
    books = Books(policy: policy)
  }

  /// A profile that was signed some minutes after the trade's deadline.
  private func profile(gibibytes: UInt32, at minutes: Int64, by author: Identity = provider) -> SignedProfile {
    var machine = MachineProfile(gpuClass: charge.sale.terms.gpuClass)
    machine.memoryMiBPerGPU = gibibytes << 10
    var profile = Profile()
    profile.time = charge.sale.terms.deadline + minutes * minute
    profile.machines = [machine]
    return profile.signed(by: author, network: networkID)
  }

  private mutating func post(_ events: LedgerEvent..., to side: Int = 1) {
    for event in events { books.post(event, to: side) }
    books.settle()
  }

  private var traded: LedgerEvent { .traded(charge.sale, charge.receipt) }
  private var greeted: LedgerEvent { .greeted(provider.nodeID, .worker) }

  @Test("the renter keeps the profile by which it proposed, across restarts, whatever the provider publishes later")
  mutating func kept() {
    let decidedBy = profile(gibibytes: 64, at: -30)
    post(traded, .proposedUnder(decidedBy, trade), .profile(profile(gibibytes: 8, at: 0)))
    books.restart(1, trades: [charge])
    post(.profile(profile(gibibytes: 4, at: -1)), greeted)
    let core = books.sides[1].core
    #expect(core.profile(of: trade) == decidedBy)
    #expect(core.leases.lease(trade)?.promise.resources.memoryBytes == 128 << 30, "for both of its GPUs")
  }

  @Test("a profile that arrives after the trade counts only if its provider signed it before")
  mutating func late() {
    post(greeted, traded, .profile(profile(gibibytes: 8, at: 1)), .profile(profile(gibibytes: 8, at: -1, by: renter)))
    #expect(books.sides[1].core.profile(of: trade) == nil)
    #expect(books.sides[1].core.providersWithoutProfile == [provider.nodeID])
    post(.profile(profile(gibibytes: 64, at: -1)))
    #expect(books.sides[1].core.leases.lease(trade)?.promise.resources.memoryBytes == 128 << 30)
    #expect(books.sides[1].core.providersWithoutProfile.isEmpty)
  }

  @Test("the provider also keeps the profiles that it replaced in the hour before the trade")
  mutating func superseded() {
    let current = profile(gibibytes: 16, at: -1)
    post(.profile(profile(gibibytes: 256, at: -900)), .profile(profile(gibibytes: 64, at: -61)), to: 0)
    post(.profile(current), traded, .profile(current), to: 0)
    books.restart(0, trades: [charge])
    let expected = Promise(LeaseResources(memoryBytes: 32 << 30), superseded: [LeaseResources(memoryBytes: 128 << 30)])
    #expect(books.sides[0].core.leases.lease(trade)?.promise == expected)
  }

  @Test("it is deleted with its lease, also if the node was down when that expired", arguments: [true, false])
  mutating func deleted(isRestarted: Bool) {
    post(traded, .profile(profile(gibibytes: 64, at: -1)))
    #expect(books.sides[1].disk.values.count { $0.kind == .profile } == 1)
    books.now = start + 8 * day
    if isRestarted { books.restart(1, trades: [charge]) }
    post(.tick(connected: []))
    #expect(books.sides[1].disk.values.count { $0.kind == .profile } == 0)
  }
}
