import Invoicing
import Market
import NodeCrypto
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Who learns an owner's details")
struct DisclosureTests {
  /// Both owners have a name and a bank account, and the renter has asked for the provider's conditions.
  private func books(_ configure: (inout MoneyPolicy) -> Void = { _ in }) -> Books {
    var policy = MoneyPolicy.taking(.exampleBank)
    policy.invoicing.seller = BusinessDetails(
      name: "Owner", address: "1 Main Street", country: Country("DE"), taxID: "1")
    policy.invoicing.taxBasisPoints = 1900
    var own = policy
    configure(&own)
    var books = Books(policy: own)
    books.post(.policy(policy), to: 1)
    books.post(.asked(provider.nodeID, opens: true), to: 1)
    books.settle()
    return books
  }

  @Test("a node that has only asked learns nothing, and tells nothing")
  func stranger() throws {
    let books = books()
    for stated in [books.accounts(1).conditions(of: provider.nodeID), books.accounts(0).conditions(of: renter.nodeID)] {
      #expect(try #require(stated).methods == [] && stated?.business == Business())
    }
  }

  @Test("a node that is known, or has to pay first, learns how to pay, unless it is blocked", arguments: [false, true])
  func payingAhead(isBlocked: Bool) {
    let rules: [(inout MoneyPolicy) -> Void] = [{ $0.known = [renter.nodeID] }, { $0.strangerMicros = 0 }]
    for rule in rules {
      let books = books { policy in
        rule(&policy)
        if isBlocked { policy.blocked = [renter.nodeID] }
      }
      let stated = books.accounts(1).conditions(of: provider.nodeID)
      #expect(stated?.methods == (isBlocked ? [] : [.exampleBank]) && stated?.business == Business())
    }
  }

  @Test(
    "a booking tells the buyer how to pay, even a blocked one, and the seller whom to invoice",
    arguments: [false, true])
  func booking(isBlocked: Bool) throws {
    var books = books { if isBlocked { $0.blocked = [renter.nodeID] } }
    books.receive(.charge(.lease(makeSale(from: day), agreed: 0)), from: provider, on: 1)
    books.heal()
    let seller = try #require(books.accounts(1).conditions(of: provider.nodeID))
    #expect(seller.methods == [.exampleBank])
    #expect(seller.business.name + seller.business.address + seller.business.taxID == "")
    #expect(seller.business.country == "DE" && seller.business.taxBasisPoints == 1900)
    let buyer = try #require(books.accounts(0).conditions(of: renter.nodeID))
    #expect(buyer.methods == [] && buyer.business == books.accounts(1).policy.business)
  }
}
