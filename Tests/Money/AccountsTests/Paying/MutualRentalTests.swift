import Leases
import Lightning
import Market
import NodeCrypto
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Two nodes that rent from each other by Lightning")
struct MutualRentalTests {
  /// Neither node gives a stranger credit, so each has to pay the other in advance.
  private func mutualTill() -> Till {
    var till = Till()
    till.books.policies[1] = till.books.policies[0]
    till.books.restart(1)
    till.settle()
    return till
  }

  private func admissions(_ till: Till) -> [SalesTerms.Admission] {
    [
      till.books.accounts(0).creditStatus(of: renter.nodeID).admission,
      till.books.accounts(1).creditStatus(of: provider.nodeID).admission,
    ]
  }

  @Test("a former provider's prepayment admits it, and comes back")
  func swappedRoles() {
    var till = mutualTill()
    till.books.receive(.charge(.lease(makeSale(minutes: 45), agreed: 45)), from: provider, on: 1)
    for _ in 0..<2 { till.wait() }
    till.connect()
    till.wait()
    #expect(till.satoshis == [3000])
    till.books.post(.lightning(.planned([renter.nodeID: till.hours])), to: 0)
    till.settle()
    #expect(till.satoshis == [3000, -1000] && admissions(till) == [.coveredOnly, .onCredit])
    till.books.post(.lightning(.planned([:])), to: 0)
    till.wait()
    #expect(till.satoshis == [3000, -1000, 1000] && till.books.balances == [0, 0])
  }

  @Test("two prepayments do not cancel each other")
  func simultaneous() {
    var till = mutualTill()
    till.buy()
    till.books.post(.lightning(.planned([renter.nodeID: till.hours])), to: 0)
    till.wait()
    #expect(till.satoshis == [1000, -1000] && admissions(till) == [.onCredit, .onCredit])
  }

  @Test("a wallet that answers only after a restart is announced, so that the refund is made")
  func lateWallet() {
    var till = Till()
    till.buy()
    till.books.restart(1)
    till.settle()
    till.books.post(.lightning(.wallet(till.wallets[1])), to: 1)
    till.settle()
    #expect(till.books.accounts(0).lightningStatus.isTaken(by: renter.nodeID))
  }
}
