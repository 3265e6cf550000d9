import Leases
import Market
import NodeCrypto
import TestLength
import Testing

@testable import Accounts

private let dollar: Int64 = 1_000_000

@Suite("Accounts")
struct AccountTests {
  /// Of a lease at 4 USD an hour, `agreed` minutes are signed by both, and `claimed` by the provider.
  private func charged(agreed: Int64, claimed: Int64 = 0) -> Books {
    let sale = makeSale(minutes: 6000)
    func reading(_ minutes: Int64) -> SignedReading {
      SignedReading(
        Reading(trade: sale.trade, number: 1, time: sale.terms.end, gpuSeconds: minutes * 120), by: provider,
        network: networkID)
    }
    var (books, record) = (Books(), LeaseRecord())
    record.insert(reading(agreed).countersigned(by: renter, network: networkID))
    record.insert(reading(claimed))
    for side in 0...1 { books.post(.charged(Charge(sale, record)), to: side) }
    books.settle()
    return books
  }

  @Test("a payment is a claim until the payee signs it, also after it has declined it")
  func course() throws {
    var books = charged(agreed: 60, claimed: 90)
    let payment = books.payment(5 * dollar)
    try books.note(payment)
    #expect(books.balances == [4 * dollar, -4 * dollar])
    #expect(books.page(0).claimed == Balance(sold: 2 * dollar, bought: 0, received: 5 * dollar, paid: 0, corrected: 0))
    #expect(throws: DocumentError.self) {
      try books.act(1) { try $0.answer(payment, hasCome: true, now: start, into: &$1) }
    }
    try books.answer(payment, hasCome: false)
    #expect(books.page(1).claimed.paid == 0 && books.page(1).agreed.paid == 0)
    try books.answer(payment)
    #expect(books.balances == [-dollar, dollar])
    #expect(throws: DocumentError.self) { try books.answer(payment, hasCome: false) }
    try books.note(books.sides[0].core.draft(.correction, with: renter.nodeID, micros: dollar, now: start), by: 0)
    #expect(books.balances == [-2 * dollar, 2 * dollar])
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
    var message = AccountMessage()
    message.record.insert(SignedPayment(payment, by: renter, network: networkID))
    books.post(.received(message, from: renter.nodeID), to: 0)
    books.settle()
    #expect(books.balances == [-dollar, dollar] && books.page(0).claimed.net == 0)
  }

  @Test("a forged confirmation is refused, and so is a payment of other nodes")
  func forged() {
    let stranger = Identity(seed: [UInt8](repeating: 3, count: 32))
    var (books, message) = (Books(), AccountMessage(isOpen: true))
    let claim = SignedPayment(books.payment(dollar), by: renter, network: networkID)
    message.record.insert(claim)
    books.post(.received(message, from: stranger.nodeID), to: 0)
    message.record.insert(claim.countersigned(by: stranger, network: networkID))
    books.post(.received(message, from: renter.nodeID), to: 0)
    books.settle()
    #expect(books.refusals == 2 && books.page(0).payments.isEmpty)
  }

  @Test("claims count against the limit, both sides stop trading at it, and it grows by what is paid")
  func limits() throws {
    #expect(
      [280, 290].map { charged(agreed: $0).sides[0].core.standing(of: renter.nodeID, now: start).credit } == [
        .enough, .low,
      ])
    var books = charged(agreed: 150, claimed: 300)
    #expect(books.sides[0].core.standing(of: renter.nodeID, now: start) == Standing(credit: .usedUp, sells: false))
    #expect(books.sides[1].core.standing(of: provider.nodeID, now: start) == Standing(buys: false))
    let payment = books.payment(3 * dollar)
    try books.note(payment)
    #expect(!books.sides[0].core.standing(of: renter.nodeID, now: start).sells)
    try books.answer(payment)
    #expect(books.sides[1].core.conditions(of: provider.nodeID)?.limitMicros == 23 * dollar)
    #expect(books.sides[0].core.standing(of: renter.nodeID, now: start) == Standing())
  }

  @Test("a new key has the debt of the old one")
  func handover() {
    var books = charged(agreed: 300)
    let new = Identity(seed: [UInt8](repeating: 3, count: 32)).nodeID
    books.post(.handedOver(from: renter.nodeID, to: new), to: 0)
    #expect(Array(books.sides[0].core.ledger.pages.keys) == [new])
    #expect(books.sides[0].core.accounts[new]?.standing.sells == false)
  }

  @Test("a node that has lost its disk gets back more payments than fit in a message")
  func restored() throws {
    var books = charged(agreed: 0)
    var record = try #require(books.sides[0].disk)
    for number in 0..<500 {
      var payment = books.payment(1)
      payment.reference = "R\(number)"
      record.insert(
        SignedPayment(payment, by: renter, network: networkID).countersigned(by: provider, network: networkID))
    }
    books.restart(0, with: record)
    books.restart(1, with: nil)
    books.settle()
    #expect(books.balances == [-500, 500])
  }

  @Test("in every order of disks, messages and faults, a payment counts at most once and both sides end alike")
  func everyOrder() throws {
    var first = Books()
    first.post(.asked(provider.nodeID, opens: true), to: 1)
    first.settle()
    first.faultsLeft = TestLength.isFull ? 2 : 1
    let payment = first.payment(7)
    try first.act(1) { try $0.note(payment, now: start, into: &$1) }
    var (seen, open, outcomes) = (Set([first]), [first], Set<Int64>())
    while let books = open.popLast() {
      let steps = books.steps
      if steps.isEmpty {
        let end = books.after { $0.heal() }
        try #require(end.sides[0].disk?.payments ?? [:] == end.sides[1].disk?.payments ?? [:] && end.refusals == 0)
        try #require(end.balances == (books.balances == [0, 0] ? [0, 0] : [-7, 7]))
        outcomes.insert(end.balances[1])
      }
      let confirmed = books.after { try? $0.act(0) { try $0.answer(payment, hasCome: true, now: start, into: &$1) } }
      open += (steps + books.faults + [confirmed]).filter { seen.insert($0).inserted }
    }
    print("\(seen.count) states of a payment")
    #expect(outcomes == [0, 7])
  }

  @Test(
    "after random payments, answers and faults in both directions, the balance is the plain sum",
    arguments: UInt64(0)..<20)
  func simulated(seed: UInt64) {
    var (books, chance) = (Books(), SplitMix64(seed: seed))
    books.faultsLeft = 8
    for turn in 1...Int64(150) {
      let side = Int(chance.next() % 2)
      switch chance.next() % 12 {
      case 0:
        try? books.act(side) {
          try $0.note(
            $0.draft(.payment, with: Books.keys[1 - side].nodeID, micros: turn, now: start), now: start, into: &$1)
        }
      case 1, 2:
        guard let one = books.sides[side].disk?.sortedPayments.randomElement(using: &chance) else { break }
        try? books.act(side) { try $0.answer(one.payment, hasCome: turn % 4 > 0, now: start, into: &$1) }
      case 3: books = books.faults.randomElement(using: &chance) ?? books
      default: books = books.steps.randomElement(using: &chance) ?? books
      }
    }
    books.heal()
    let payments = books.sides.map { $0.disk?.sortedPayments ?? [] }
    let sum = payments[0].filter { $0.state == .agreed }.map(\.payment).reduce(0) {
      $0 + ($1.payer == provider.nodeID ? $1.micros : -$1.micros)
    }
    #expect(payments[0] == payments[1] && books.balances == [sum, -sum] && books.refusals == 0)
  }
}
