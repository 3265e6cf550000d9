import Leases
import Market
import NodeCrypto
import Records
import Testing
import Wire

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Accounts after a restore")
struct RestoreTests {
  private let charges = (0..<3).map { Charge.lease(makeSale(from: Int64($0) * day, number: $0), agreed: 60) }

  /// A year after three leases, of which one is paid.
  private func traded() throws -> Books {
    var policy = MoneyPolicy()
    policy.hasWorker = true
    var books = Books(policy: policy)
    books.now = start + 365 * day
    for side in 0...1 { books.restart(side, with: charges.map(\.row), trades: charges) }
    let payment = books.payment(4 * dollar)
    try books.note(payment)
    try books.answer(payment)
    return books
  }

  @Test(
    "the key alone brings the whole account back, with or without a worker or a feed", arguments: [0, 1], [true, false])
  func whole(side: Int, hasFeed: Bool) throws {
    var books = try traded()
    let other = Books.keys[1 - side].nodeID
    books.policies[0].hasWorker = hasFeed
    books.restart(side, with: [], trades: hasFeed ? charges : [], isRestored: true)
    if hasFeed { #expect(books.accounts(side).doubt(about: other) == .notCompared) }
    books.settle()
    #expect(books.balances == [8 * dollar, -8 * dollar] && books.accounts(side).doubt(about: other) == nil)
    books.restart(side, trades: hasFeed ? charges : [])
    #expect(books.balances == [8 * dollar, -8 * dollar] && books.accounts(side).doubt(about: other) == nil)
  }

  @Test("an account stays in doubt until all that has come back counts in its balance", arguments: [0, 1])
  func doubtUntilWritten(side: Int) throws {
    var books = try traded()
    let balance = books.balances[side]
    let other = Books.keys[1 - side].nodeID
    books.restart(side, with: [], trades: charges, isRestored: true)
    while let next = books.steps.first {
      books = next
      #expect(books.accounts(side).doubt(about: other) == .notCompared || books.balances[side] == balance)
    }
    #expect(books.accounts(side).doubt(about: other) == nil)
  }

  @Test(
    "a debtor that leaves out a lease, or returns an early reading, leaves the balance in doubt", arguments: [0, 20])
  func withheld(minutes: Int) throws {
    var books = try traded()
    let shortened = Charge.lease(charges[2].sale, agreed: Int64(minutes))
    books.restart(0, with: [], trades: charges, isRestored: true)
    books.restart(1, with: [charges[0].row, charges[1].row, shortened.row], trades: charges)
    books.settle()
    books.restart(0, trades: charges)
    #expect(books.accounts(0).doubt(about: renter.nodeID) == .missingReadings([charges[2].sale.trade]))
    try books.perform(.acceptBalance(renter.nodeID), by: 0)
    books.settle()
    books.restart(0, trades: charges)
    #expect(books.accounts(0).doubt(about: renter.nodeID) == nil)
  }

  /// Gives the renter an entry that the provider does not take.
  private func plantRefusedEntry(isInvalid: Bool, in books: inout Books) -> Payment {
    var payment = books.payment(dollar)
    if isInvalid { payment.currency = "EUR" } else { payment.time = books.now + day }
    let message = AccountMessage(entries: [.payment(.signed(payment, by: renter, network: networkID))])
    let row = StoredRow(.account, key: payment.key.bytes, bytes: message.encoded())
    books.restart(1, with: books.sides[1].disk.values + [row], trades: charges)
    books.settle()
    return payment
  }

  @Test(
    "a refused entry does not stall the comparison, and both owners learn of it", arguments: [0, 1], [true, false])
  func refused(side: Int, isInvalid: Bool) throws {
    var books = try traded()
    let name = "payment \(plantRefusedEntry(isInvalid: isInvalid, in: &books).reference)"
    let other = Books.keys[1 - side].nodeID
    books.restart(side, with: side == 0 ? [] : Array(books.sides[1].disk.values), trades: charges, isRestored: true)
    books.settle()
    #expect(books.accounts(side).doubt(about: other) == .notCompared && books.accounts(side).refusedEntries.isEmpty)

    for _ in 0..<3 { books.heal() }
    #expect(books.balances == [8 * dollar, -8 * dollar] && books.accounts(side).doubt(about: other) == nil)
    let refusals = (0...1).flatMap { books.accounts($0).refusedEntries.values }
    #expect(refusals.map(\.name) == [name, name] && refusals.map(\.refuser) == [.own, .other])

    books.now = books.now + day
    books.heal()
    #expect(books.accounts(side).refusedEntries.isEmpty == !isInvalid)
  }

  @Test("an unreadable entry loses no other, and explains only one missing group", arguments: [UInt8(1), 2])
  func unreadable(missingGroups: UInt8) throws {
    var books = try traded()
    let record = try #require(books.accounts(1).accounts[provider.nodeID]?.record)
    var message = AccountMessage(entries: Array(record.entries))
    message.groups = Set(record.hashes.values).union((0..<missingGroups).map { Blake2b.hash([$0]) })
    var wire = message.wire
    wire.entries.append(WireAccountEntry())
    books.isConnected = false
    books.restart(0, with: [], trades: charges, isRestored: true)
    for _ in 0..<6 {
      books.now = books.now + minute
      books.post(.received(.account(wire.encoded()), from: renter.nodeID), to: 0)
      books.settle()
    }
    #expect(books.balances == [8 * dollar, -8 * dollar])
    let isExplained = missingGroups == 1
    #expect(books.accounts(0).doubt(about: renter.nodeID) == (isExplained ? nil : .notCompared))
    #expect(books.accounts(0).refusedEntries.values.map(\.name) == (isExplained ? ["an unreadable entry"] : []))
  }

  @Test("a comparison does not finish while the other node has entries that have not arrived")
  func unseen() throws {
    var books = try traded()
    books.restart(0, with: [], trades: charges, isRestored: true)
    var summary = AccountMessage()
    summary.groups = [Blake2b.hash([1])]
    for _ in 0..<10 {
      books.now = books.now + minute
      books.post(.received(.account(summary.encoded()), from: renter.nodeID), to: 0)
    }
    #expect(books.accounts(0).accounts[renter.nodeID]?.comparison.isFinished == false)
  }

  @Test("a restored renter's wallet may pay what its owner admits afterwards")
  func admittedDebt() throws {
    var books = try traded()
    books.restart(1, with: [], isRestored: true)
    books.heal()
    func allowance() throws -> Int64 {
      let accounts = books.accounts(1)
      return accounts.dues(in: try #require(accounts.accounts[provider.nodeID])).allowanceOfNewChannels
    }
    let before = try allowance()
    books.now = books.now + minute
    try books.note(books.accounts(1).draft(.correction, with: provider.nodeID, micros: dollar, now: books.now))
    #expect(try allowance() - before == dollar)
  }

  @Test("a restored renter's wallet also pays what was admitted on the day before", arguments: [1, 25] as [Int64])
  func admittedBeforeRestore(hoursBefore: Int64) throws {
    var books = try traded()
    try books.note(books.accounts(1).draft(.correction, with: provider.nodeID, micros: dollar, now: books.now))
    books.now = books.now + hoursBefore * 60 * minute
    books.restart(1, with: [], isRestored: true)
    books.heal()
    let accounts = books.accounts(1)
    let allowance = accounts.dues(in: try #require(accounts.accounts[provider.nodeID])).allowanceOfNewChannels
    #expect(allowance == (hoursBefore < 24 ? dollar : 0))
  }

  @Test("a group with more payments than fit in a message comes back whole")
  func largeGroup() {
    var books = Books()
    var payment = books.payment(1)
    payment.note = String(repeating: "n", count: 200)
    let payments = (0...).lazy.map { number in
      var numbered = payment
      numbered.reference = "R\(number)"
      return numbered
    }.filter { $0.key.bytes[0] == 7 }.prefix(250)
    let entries = payments.map {
      AccountEntry.payment(
        SignedPayment.signed($0, by: renter, network: networkID).confirmed(by: provider, network: networkID))
    }
    // As store version 9 kept it: the whole account in one row.
    books.restart(0, with: [StoredRow(.account, key: [1], bytes: AccountMessage(entries: Array(entries)).encoded())])
    books.restart(1, with: [], isRestored: true)
    books.settle()
    #expect(books.balances == [-250, 250])
  }
}
