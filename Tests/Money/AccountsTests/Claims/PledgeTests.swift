import Leases
import Market
import NodeCrypto
import Settlement
import Testing

@testable import Accounts
@testable import Claims
@testable import LeaseFixtures
@testable import Payments

@Suite("Pledges, payments and failures")
struct PledgeTests {
  private var shop = Shop()

  /// Rents eleven hours, pays 40 USD for the last ten, and pledges them for a loan of 1 USD.
  private mutating func borrow(debt: Int64, isFunded: Bool = true) -> (Sale, ClaimID) {
    let sale = shop.sell(minutes: 11 * 60)
    shop.receive(40 * dollar)
    let claim = shop.pledge(sale, for: dollar, debt: debt * dollar)
    if isFunded { shop.receive(dollar, from: lender) }
    shop.run(to: 3)
    return (sale, claim)
  }

  private func hoursMicros(_ claim: ClaimID) -> Int64? { shop.file(claim)?.posting(.hours, to: renter.nodeID)?.micros }

  @Test("exactly what was owed repays a loan, despite later readings, instalments and a restart")
  mutating func repayment() {
    let (_, claim) = borrow(debt: 6)
    shop.instruct(.repay, on: claim)
    let asked = shop.owed(by: renter)
    shop.run(to: 10)
    shop.restart()
    shop.receive(asked - 1)
    #expect(shop.status(claim)?.stage == .active)
    shop.run(to: 20)
    shop.receive(1)
    #expect(shop.status(claim)?.outcome == .repaid)
    #expect(shop.owed(by: lender) == -6 * dollar)
  }

  @Test("a resale at a loss goes off sale, instead of holding up a repayment that needs the same money")
  mutating func repaymentBesideResale() {
    let (_, pledge) = borrow(debt: 190)
    let other = shop.sell(from: 15 * minute, minutes: 101 * 60)
    let resale = shop.resell(other, at: dollar)
    shop.receive(200 * dollar)
    shop.run(to: 41)
    #expect(shop.listing(resale)?.price != nil)
    shop.instruct(.repay, on: pledge)
    shop.instruct(.foreclose, on: pledge, by: lender)
    #expect(shop.listing(resale)?.price == nil)
    #expect(shop.status(pledge)?.stage == .active, "the offer can still trade")
    shop.skip(2 * minute)
    #expect(shop.status(pledge)?.outcome == .repaid)
  }

  @Test("a loan that is paid cannot be cancelled while the lender's resale at a loss goes off sale")
  mutating func priceBesideResale() {
    let other = shop.sell(to: lender, from: 15 * minute, minutes: 101 * 60)
    let resale = shop.resell(other, at: dollar, by: lender)
    shop.receive(200 * dollar, from: lender)
    let sale = shop.sell(minutes: 11 * 60)
    shop.receive(40 * dollar)
    #expect(shop.listing(resale)?.price != nil)
    let pledge = shop.pledge(sale, for: 190 * dollar, debt: 195 * dollar)
    shop.instruct(.cancel, on: pledge)
    #expect(shop.status(pledge)?.stage == .accepted)
    shop.skip(2 * minute)
    #expect(shop.status(pledge)?.stage == .active)
  }

  @Test("a discount on earlier hours does not keep the payment of the rest from repaying a loan")
  mutating func repaymentAfterDiscount() {
    let (_, claim) = borrow(debt: 6)
    shop.instruct(.repay, on: claim)
    let discount = Payment(
      .correction, payer: renter.nodeID, payee: provider.nodeID, reference: "COR-1", time: shop.now, micros: dollar,
      currency: "USD")
    let signed = SignedPayment.signed(discount, by: provider, network: networkID)
      .confirmed(by: renter, network: networkID)
    shop.post(.received(.account(AccountMessage(entries: [.payment(signed)]).encoded()), from: renter.nodeID))
    let asked = shop.owed(by: renter)
    shop.run(to: 10)
    shop.receive(asked)
    #expect(shop.status(claim)?.outcome == .repaid)
  }

  @Test("a forced rotation credits the hours that a repaid pledge still locks")
  mutating func rotationAfterRepayment() throws {
    let (_, claim) = borrow(debt: 6)
    shop.run(to: 70)
    shop.instruct(.repay, on: claim)
    shop.receive(shop.owed(by: renter))
    shop.restart(after: minute, newKey: Identity(seed: [UInt8](repeating: 9, count: 32)))
    let status = try #require(shop.status(claim))
    let locked = status.withheld.part(from: shop.now).gpuSeconds
    #expect(status.outcome == .repaid && locked > 0)
    #expect(status.excusedGPUSeconds >= locked)
  }

  @Test("the suggested payment is the payout that is due, without the borrower's advance")
  mutating func payout() {
    _ = borrow(debt: 6)
    shop.receive(100 * dollar)
    #expect(shop.core.accounts.payoutsByHand.map(\.micros) == [dollar])
    #expect(shop.core.accounts.suggestedPaymentMicros(to: renter.nodeID, now: shop.now) == dollar)
  }

  @Test("a provider that accepts bank transfers lets its wallet pay only what its owner has released, across a restart")
  mutating func heldPayout() throws {
    func payableMicros() throws -> Int64 {
      shop.core.accounts.dues(in: try #require(shop.core.accounts.accounts[renter.nodeID])).voucherMicros
    }
    shop = Shop { $0.methods = [.exampleBank] }
    let (_, claim) = borrow(debt: 6)
    shop.receive(100 * dollar)
    #expect(try shop.status(claim)?.stage == .active && payableMicros() == 0)
    #expect(shop.core.accounts.payoutsByHand.map(\.micros) == [dollar], "the owner can still pay by hand")
    try shop.perform(.releasePayouts(to: renter.nodeID))
    shop.restart()
    #expect(try payableMicros() == dollar)
  }

  @Test("a price is paid although the payer has since run up a debt beyond its credit")
  mutating func price() {
    let (_, claim) = borrow(debt: 6, isFunded: false)
    let sale = shop.sell(to: lender, from: 15 * minute, minutes: 6000)
    shop.run(to: 15)
    shop.leave(sale, as: lender)
    shop.skip(second)
    shop.receive(dollar, from: lender)
    #expect(shop.status(claim)?.stage == .active)
    #expect(shop.owed(by: lender) == 400 * dollar)
  }

  @Test("money that a lease has used beyond the credit does not also repay a loan")
  mutating func spentTwice() {
    shop = Shop {
      $0.strangerMicros = dollar
      $0.knownMicros = dollar
    }
    let (_, claim) = borrow(debt: 6)
    shop.instruct(.repay, on: claim)
    shop.receive(shop.owed(by: renter) - 1)
    shop.run(to: 35)
    shop.receive(1)
    #expect(shop.status(claim)?.stage == .active)
  }

  @Test("the hours of a failed lease are credited, to the lender first", arguments: [30, 50], [false, true])
  mutating func failure(debt: Int64, isForeclosed: Bool) {
    let (sale, claim) = borrow(debt: debt)
    shop.run(to: 41)
    if isForeclosed { shop.instruct(.foreclose, on: claim, by: lender) }
    shop.post(.lease(.worker(sale.trade, .failed("drained"))))
    shop.followListings()
    shop.restart()
    shop.followListings()
    let recovered = min(debt, 40) * dollar
    #expect(shop.owed(by: lender) == -recovered)
    #expect(hoursMicros(claim) == recovered)
    #expect(shop.file(claim)?.outstandingMicros == debt * dollar - recovered)
    #expect(shop.file(claim)?.isOpen == (debt > 40))
    #expect(shop.status(claim)?.note.contains("failed to deliver") == true)
    #expect(shop.heldMicros(claim) == 0)
  }

  @Test("maintenance is announced, and credited as it passes")
  mutating func maintenance() {
    let (sale, claim) = borrow(debt: 30)
    shop.post(.outages([sale.trade: sale.hours.part(from: start + 120 * minute, to: start + 240 * minute)]))
    #expect(shop.status(claim)?.note.contains("maintenance") == true)
    #expect(shop.owed(by: lender) == 0)
    shop.skip(start + 180 * minute - shop.now)
    shop.post(.outages([:]))
    shop.skip(120 * minute)
    #expect(shop.owed(by: lender) == -4 * dollar)
    #expect(shop.status(claim)?.note == "")
  }

  @Test("pledged hours that pass while the provider is off are credited")
  mutating func downtime() {
    let (_, claim) = borrow(debt: 6)
    shop.restart(after: day)
    #expect(shop.owed(by: lender) == -6 * dollar)
    #expect(hoursMicros(claim) == 6 * dollar)
  }

  @Test("what a lender gets for undelivered hours repays the loan, and is nobody's revenue")
  mutating func compensation() throws {
    let (sale, claim) = borrow(debt: 6)
    shop.post(.outages([sale.trade: sale.hours.part(from: start + 120 * minute, to: start + 240 * minute)]))
    shop.skip(day)
    #expect(hoursMicros(claim) == 38 * dollar)

    let accounts = shop.core.accounts
    let earned = try #require(accounts.journal(of: renter.nodeID).charges[sale.trade]).agreedMicros + 32 * dollar
    let borrowed = shop.accounts(of: renter)
    for revenue in [
      accounts.revenue(with: renter.nodeID, by: .own), borrowed.revenue(with: provider.nodeID, by: .other),
    ] {
      #expect(revenue[sale.trade].paidMicros == earned)
      #expect(revenue.billableItems.sum(\.micros) == earned)
    }
    let incomes = [accounts, borrowed, shop.accounts(of: lender)].map {
      Income(of: $0).netMicros(in: start..<Timestamp.maximum)
    }
    #expect(incomes == [earned, -5 * dollar, 5 * dollar])
  }

  @Test("a lender writes off its loan when the pledge closes unpaid", arguments: [true, false])
  mutating func writeOff(isFunded: Bool) {
    _ = borrow(debt: 6, isFunded: isFunded)
    shop.skip(day)
    #expect(Income(of: shop.accounts(of: lender)).adjustments.isEmpty)
    shop.skip(30 * day)
    #expect(Income(of: shop.accounts(of: lender)).adjustments.map(\.micros) == (isFunded ? [-dollar] : []))
    #expect(Income(of: shop.accounts(of: renter)).adjustments.isEmpty)
  }
}
