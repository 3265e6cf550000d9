import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Accounts")
struct AccountTests {
  /// Two nodes that have stored a lease, which is long over.
  private func charged(agreed: Int64, claimed: Int64 = 0) -> Books {
    let charge = Charge.lease(makeSale(minutes: 6000), agreed: agreed, billed: claimed)
    var books = Books()
    books.now = start + 20 * day
    for side in 0...1 { books.restart(side, with: [charge.row], trades: [charge]) }
    books.settle()
    return books
  }

  private func correction(_ micros: Int64, by side: Int, in books: Books) -> Payment {
    books.accounts(side).draft(.correction, with: Books.keys[1 - side].nodeID, micros: micros, now: books.now)
  }

  @Test("a payment is a claim until the payee signs it, also after it has declined it")
  func course() throws {
    var books = charged(agreed: 60, claimed: 90)
    let payment = books.payment(5 * dollar)
    try books.note(payment)
    #expect(books.balances == [4 * dollar, -4 * dollar])
    #expect(
      books.journal(0).unconfirmed
        == Balance(sold: 2 * dollar, bought: 0, received: 5 * dollar, paid: 0, corrected: 0, receivable: 0, payable: 0))
    #expect(throws: DocumentError.self) {
      try books.perform(.answer(payment, wasReceived: true), by: 1)
    }
    try books.answer(payment, wasReceived: false)
    #expect(books.journal(1).unconfirmed.paid == 0 && books.journal(1).agreed.paid == 0)
    try books.answer(payment)
    #expect(books.balances == [-dollar, dollar])
    #expect(throws: DocumentError.self) { try books.answer(payment, wasReceived: false) }
    try books.note(correction(dollar, by: 0, in: books), by: 0)
    #expect(books.balances == [-2 * dollar, 2 * dollar])
  }

  @Test("a correction is refused until the two have traded, even after a payment")
  func nothingToCorrect() throws {
    var books = Books()
    let payment = books.payment(5 * dollar)
    try books.note(payment)
    try books.answer(payment)
    let discount = correction(dollar, by: 0, in: books)
    #expect(throws: DocumentError.self) { try books.note(discount, by: 0) }
    #expect(books.accounts(0).waitingPayments.isEmpty)
  }

  @Test("a reference counts once, whoever uses it again and in whatever case")
  func reference() throws {
    var books = Books()
    var payment = books.payment(dollar)
    for _ in 0...1 {
      try books.note(payment)
      try books.answer(payment)
    }
    (payment.micros, payment.reference) = (9 * dollar, payment.reference.lowercased())
    #expect(throws: DocumentError.self) { try books.note(payment) }
    books.receive(.payment(.signed(payment, by: renter, network: networkID)))
    books.settle()
    #expect(books.balances == [-dollar, dollar] && books.journal(0).unconfirmed.net == 0)
  }

  @Test("a forged confirmation is refused, and a payment of other nodes is not taken")
  func forged() {
    let stranger = Identity(seed: [UInt8](repeating: 3, count: 32))
    var books = Books()
    let claim = SignedPayment.signed(books.payment(dollar), by: renter, network: networkID)
    books.receive(.payment(claim), from: stranger)
    books.receive(.payment(claim.countersigned(by: stranger, as: .payee, network: networkID)))
    books.settle()
    #expect(books.refusals == 1 && books.accounts(0).counterparties.isEmpty)
  }

  @Test("claims count against the limit, both sides stop trading at it, and it grows by what is paid")
  func limits() throws {
    var books = charged(agreed: 150, claimed: 300)
    #expect(!books.accounts(0).creditStatus(of: renter.nodeID).sells)
    #expect(!books.accounts(1).creditStatus(of: provider.nodeID).buys)
    let payment = books.payment(3 * dollar)
    try books.note(payment)
    #expect(!books.accounts(0).creditStatus(of: renter.nodeID).sells)
    try books.answer(payment)
    #expect(books.accounts(1).conditions(of: provider.nodeID)?.limitMicros == 23 * dollar)
    #expect(books.accounts(0).creditStatus(of: renter.nodeID).sells)
    #expect(books.accounts(1).creditStatus(of: provider.nodeID).buys)
  }

  @Test("a claim that the renter admits or the provider waives is gone on both sides")
  func settledClaim() throws {
    var books = charged(agreed: 0, claimed: 300)
    let trade = try #require(books.journal(0).unconfirmedCharges.first).sale.trade
    try books.note(correction(15 * dollar, by: 1, in: books))
    #expect(books.balances == [15 * dollar, -15 * dollar])
    #expect(books.journal(0).unconfirmed.sold == 5 * dollar && books.journal(1).unconfirmed.bought == 5 * dollar)
    #expect(throws: DocumentError.self) { try books.perform(.waive(trade, renter: provider.nodeID), by: 1) }
    try books.perform(.waive(trade, renter: renter.nodeID), by: 0)
    books.settle()
    #expect(books.journal(0).unconfirmed.net == 0 && books.journal(1).unconfirmed.net == 0)
    #expect(books.balances == [15 * dollar, -15 * dollar] && books.accounts(0).creditStatus(of: renter.nodeID).sells)
  }

  @Test("which claims a correction settles does not depend on the order in which the ends arrive")
  func replacedEnd() throws {
    let sale = makeSale(minutes: 6000)
    let running = Charge.lease(sale, agreed: 0, billed: 300)
    func ended(_ signed: SignedEnd) -> Charge {
      var record = running.record
      record.insert(signed)
      return Charge(sale, receipt: running.receipt, record: record)
    }
    var admission = correction(15 * dollar, by: 1, in: charged(agreed: 0, claimed: 300))
    admission.time = sale.terms.start + 100 * minute
    let confirmed = SignedPayment.signed(admission, by: renter, network: networkID)
      .confirmed(by: provider, network: networkID)
    let early = End(trade: sale.trade, time: admission.time, reason: .givenUp, fault: .renter)
    let late = End(trade: sale.trade, time: admission.time + 200 * minute, reason: .notPrepared, fault: .provider)
    let agreed = SignedEnd(late, by: provider, as: .provider, network: networkID)
      .countersigned(by: renter, as: .renter, network: networkID)

    var journal = Journal(ownKeys: [renter.nodeID], other: provider.nodeID)
    journal.post(.charge(ended(SignedEnd(early, by: renter, as: .renter, network: networkID))))
    journal.post(.payment(confirmed))
    #expect(journal.unconfirmed.bought == 5 * dollar)
    journal.post(.charge(ended(agreed)))
    #expect(journal.unconfirmed.bought == 20 * dollar)
  }

  @Test("a renter cannot waive a claim against itself")
  func ownWaiver() throws {
    var books = charged(agreed: 0, claimed: 300)
    let trade = try #require(books.journal(0).unconfirmedCharges.first).sale.trade
    let waiver = Waiver(trade: trade, renter: provider.nodeID, micros: 20 * dollar, time: books.now)
    books.receive(.waiver(waiver.signed(by: renter, network: networkID)))
    books.settle()
    #expect(books.journal(0).unconfirmed.sold == 20 * dollar)
  }

  @Test("a payment that is dated ahead waits for its time, and a backdated correction for the owner")
  func dates() throws {
    var books = charged(agreed: 60)
    var early = books.payment(dollar)
    early.time = books.now + 5 * minute
    try books.note(early)
    #expect(books.journal(0).payments.isEmpty)
    books.heal()
    #expect(books.journal(0).unconfirmed.received == dollar)
    var old = correction(dollar, by: 1, in: books)
    old.time = books.now - 8 * day
    try books.note(old)
    #expect(books.balances[0] == 4 * dollar)
    try books.answer(old)
    #expect(books.balances == [5 * dollar, -5 * dollar])
  }

  @Test("payments settle the oldest leases first")
  func oldestFirst() throws {
    let charges = (0..<3).map { Charge.lease(makeSale(from: Int64($0) * day, number: $0), agreed: 60) }
    var books = Books()
    books.now = start + 20 * day
    books.restart(0, with: charges.map(\.row), trades: charges)
    let payment = books.payment(5 * dollar)
    try books.note(payment)
    try books.answer(payment)
    for side in 0...1 {
      let revenue = books.accounts(side).revenue(with: Books.keys[1 - side].nodeID, by: side == 0 ? .own : .other)
      #expect(charges.map { revenue[$0.sale.trade].unpaidMicros } == [0, 3 * dollar, 4 * dollar])
    }
  }

  @Test("a new key has the debt of the old one")
  func handover() {
    var books = charged(agreed: 300)
    let new = Identity(seed: [UInt8](repeating: 3, count: 32)).nodeID
    books.post(.handedOver(from: renter.nodeID, to: new), to: 0)
    #expect(books.accounts(0).counterparties == [new])
    #expect(!books.accounts(0).creditStatus(of: new).sells)
  }

  @Test("an unconfirmed payment follows its payee's new keys, and counts once")
  func paymentToReplacedKey() throws {
    var books = Books()
    try books.note(books.payment(5 * dollar))
    books.rotate(0, to: Identity(seed: [UInt8](repeating: 3, count: 32)))
    #expect([books.journal(0).unconfirmed.received, books.journal(1).unconfirmed.paid] == [5 * dollar, 5 * dollar])

    try books.answer(#require(books.accounts(0).waitingPayments.first))
    books.rotate(0, to: Identity(seed: [UInt8](repeating: 4, count: 32)))
    #expect(books.balances == [-5 * dollar, 5 * dollar])
    #expect(books.journal(1).unconfirmed.paid == 0)
    #expect(books.accounts(0).waitingPayments.isEmpty)
  }

  @Test("a renter's new key still shows a machine that is delivered by hand, but no lease of a worker")
  func purchasesAfterRotation() {
    let charge = Charge.lease(makeSale(minutes: 6000), agreed: 1)
    for isByHand in [true, false] {
      var books = Books()
      books.restart(1, with: isByHand ? [] : [charge.row], trades: [charge])
      books.rotate(1, to: Identity(seed: [UInt8](repeating: 3, count: 32)))
      books.restart(1, trades: [charge])
      #expect(books.sides[1].core.sales.trades == (isByHand ? [charge.sale.trade] : []))
    }
  }

  @Test("the debt reaches the latest key when two handovers are followed in reverse order")
  func handoversInReverse() {
    var books = charged(agreed: 300)
    let second = Identity(seed: [UInt8](repeating: 3, count: 32)).nodeID
    let third = Identity(seed: [UInt8](repeating: 4, count: 32)).nodeID
    books.post(.handedOver(from: second, to: third), to: 0)
    books.post(.handedOver(from: renter.nodeID, to: second), to: 0)
    #expect(books.accounts(0).counterparties == [third])
  }

  @Test("after thousands of strangers, a new customer's advance payment is still taken")
  func strangers() throws {
    var books = Books()
    var opening = AccountMessage()
    opening.isOpen = true
    for number in 0..<UInt64(AccountCore.maximumStrangers + 100) {
      let stranger = NodeID(word0: number, word1: 1, word2: 2, word3: 3)
      books.post(.received(.account(opening.encoded()), from: stranger), to: 0)
    }
    books.settle()
    let payment = books.payment(dollar)
    try books.note(payment)
    try books.answer(payment)
    #expect(books.balances == [-dollar, dollar])
    #expect(books.sides[0].disk.count <= AccountCore.maximumStrangers + 1)
  }

  @Test("in every order of disks, messages and faults, a payment counts at most once and both sides end alike")
  func everyOrder() throws {
    var first = Books()
    first.post(.asked(provider.nodeID, opens: true), to: 1)
    first.settle()
    first.faultsLeft = 1
    let payment = first.payment(7)
    try first.perform(.note(payment), by: 1)
    var seen = Set([first.fingerprint])
    var open = [first]
    var outcomes = Set<Int64>()
    while let books = open.popLast() {
      let steps = books.steps
      if steps.isEmpty {
        let end = books.after { $0.heal() }
        try #require(end.sides[0].payments == end.sides[1].payments && end.refusals == 0)
        try #require(end.balances == (books.balances == [0, 0] ? [0, 0] : [-7, 7]))
        outcomes.insert(end.balances[1])
      }
      let confirmed = books.after { try? $0.perform(.answer(payment, wasReceived: true), by: 0) }
      open += (steps + books.faults + [confirmed]).filter { seen.insert($0.fingerprint).inserted }
    }
    #expect(outcomes == [0, 7])
  }
}
