import Leases
import Market
import NodeCrypto
import Testing

@testable import Accounts
@testable import LeaseFixtures

@Suite("Balances by purpose")
struct PositionTests {
  private func position(
    sold: Int64 = 0, bought: Int64 = 0, claims: Int64 = 0, admitted: Int64 = 0, paid: Int64 = 0, byLightning: Int64 = 0,
    refunded: Int64 = 0, gotBack: Int64 = 0
  ) -> Position {
    let agreed = Balance(
      sold: sold, bought: bought, received: gotBack, paid: paid + byLightning + refunded, corrected: -admitted,
      receivable: 0, payable: claims)
    let refunds = Balance(
      sold: 0, bought: 0, received: gotBack, paid: refunded, corrected: 0, receivable: 0, payable: 0)
    return Position(agreed, refunds: refunds, lightningMicros: byLightning)
  }

  @Test("each payment goes to its purpose")
  func examples() {
    let examples: [(name: String, position: Position, rent: Int64, claims: Int64)] = [
      ("an advance", position(bought: 4, paid: 10), -6, 0),
      ("a share is paid before rent", position(bought: 4, claims: 5, paid: 6), 3, 0),
      ("Lightning pays only rent", position(bought: 4, claims: 5, byLightning: 6), -2, 5),
      ("a refund takes an advance back", position(bought: 4, paid: 10, gotBack: 6), 0, 0),
      ("giving a refund pays no rent", position(sold: 1, bought: 4, refunded: 6), 4, 0),
      ("a renter admits rent", position(admitted: 3), 3, 0),
      ("a provider grants a discount", position(sold: 9, admitted: 3), 0, 3),
    ]
    for example in examples {
      #expect(example.position.rent.due == example.rent, "\(example.name)")
      #expect(example.position.claims.due == example.claims, "\(example.name)")
    }
  }

  @Test("admitted rent is a debt, whereas a discount leaves an advance")
  func corrections() {
    #expect(position(bought: 4, admitted: 3, paid: 10, gotBack: 6).debt == 3)
    #expect(position(sold: 9, admitted: 3).debt == 0)
  }

  @Test("a renter in debt does not take an earlier refund for the provider's advance")
  func refundIsNoAdvance() throws {
    var books = Books()
    let advance = books.payment(3 * dollar)
    try books.note(advance)
    try books.answer(advance)
    let refund = books.accounts(0).draft(.refund, with: renter.nodeID, micros: 3 * dollar, now: books.now)
    try books.note(refund, by: 0)
    try books.perform(.answer(refund, wasReceived: true), by: 1)
    books.now = start + 60 * minute
    books.receive(.charge(.lease(makeSale(), agreed: 60)), from: provider, on: 1)
    books.heal()

    #expect(books.journal(1).ours.rent.due == 4 * dollar)
    #expect(books.journal(1).ours == books.journal(0).theirs)
    #expect(Advances.received(in: books.journal(1)).outsideChannelsMicros == 0)
  }
}
