import Leases
import LedgerSimulator
import Lightning
import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import LeaseFixtures

@Suite("The evidence for a Lightning payment")
struct WalletHabitTests {
  private static func record(_ hash: PaymentHash, _ direction: WalletTransfer.Direction, _ state: WalletTransfer.State)
    -> WalletAnswer
  {
    .transfer(WalletTransfer(hash: hash, direction, state: state, time: .zero, millisatoshis: 0, description: ""))
  }

  /// The renter's wallet gives `answer` to the first invoice, and `lookUp` to every question about it.
  private func till(answering answer: WalletAnswer, lookUp: @escaping (PaymentHash) -> WalletAnswer) -> Till {
    var till = Till()
    let first: PaymentHash = Blake2b.hash([0] as [UInt8])
    till.habit = { request, side in
      switch request {
      case .pay(let invoice, _) where invoice.hash == first: answer
      case .lookUp(first) where side == 1: lookUp(first)
      default: nil
      }
    }
    till.buy()
    for _ in 0..<3 { till.wait() }
    return till
  }

  @Test("a payment is made again once it can no longer arrive")
  func givenUp() {
    let refused = till(answering: .refused("QUOTA_EXCEEDED")) { _ in .failed("INTERNAL") }
    let failed = till(answering: .unanswered("")) { Self.record($0, .outgoing, .failed) }
    let expired = till(answering: .refused("PAYMENT_FAILED")) { Self.record($0, .outgoing, .unknown) }
    for till in [refused, failed, expired] { #expect(till.satoshis == [1000] && till.invoices.count == 2) }
  }

  @Test("a refused payment is repeated only for a purchase that is still wanted", arguments: [true, false])
  func refusedPurchase(isWantedAgain: Bool) {
    var till = Till()
    till.habit = { request, _ in
      if case .pay = request { .refused("QUOTA_EXCEEDED") } else { nil }
    }
    till.buy()
    #expect(till.plan.problem == .failed("QUOTA_EXCEEDED"))
    #expect(till.books.accounts(1).lightningStatus.paymentUnderWay(to: provider.nodeID) == nil)

    till.books.post(.lightning(.planned([:])), to: 1)
    till.habit = { _, _ in nil }
    till.tick(times: 6)
    #expect(till.paid.isEmpty && till.plan.problem == nil)

    if isWantedAgain { till.buy() }
    for _ in 0..<3 { till.wait() }
    #expect(till.satoshis == (isWantedAgain ? [1000] : []))
  }

  @Test("while it may still arrive, nothing is paid in its place until the owner decides")
  func undecided() throws {
    let stuck = till(answering: .unanswered("")) { Self.record($0, .outgoing, .unknown) }
    let otherWallet = till(answering: .unanswered("")) { _ in .notFound }
    let repeated = till(answering: .refused("PAYMENT_FAILED")) { Self.record($0, .outgoing, .underWay) }
    for var till in [stuck, otherWallet, repeated] {
      let hash = till.invoices[0].hash
      #expect(till.paid.isEmpty && till.plan.problem == .undecided(hash))
      try till.books.perform(.resolvePayment(hash, wasPaid: false), by: 1)
      till.wait()
      #expect(till.satoshis == [1000])
    }
  }

  @Test("a failure that the wallet reports long after the request ends the doubt")
  func lateFailure() {
    let askedAt = Till().books.now
    var till = till(answering: .unanswered("")) { Self.record($0, .outgoing, .unknown) }
    let call = LightningCall(.pay(till.invoices[0], deadline: .zero), about: provider.nodeID, now: askedAt)
    till.books.post(.lightning(.answered(call, .refused("PAYMENT_FAILED"))), to: 1)
    till.wait()
    #expect(till.satoshis == [1000])
  }

  @Test("a wallet that knows the payment before proves that it has not made one that it does not know")
  func knownWallet() {
    var till = Till()
    till.buy()
    till.wait()
    let lost: PaymentHash = Blake2b.hash([1] as [UInt8])
    till.habit = { request, _ in
      if case .pay(let invoice, _) = request, invoice.hash == lost { .unanswered("") } else { nil }
    }
    till.books.post(.lightning(.planned([provider.nodeID: till.hours + till.hours + till.hours])), to: 1)
    for _ in 0..<3 { till.wait() }
    #expect(till.satoshis == [1000, 2000] && till.invoices.count == 3)
  }

  @Test("a replaced invoice that is paid after all is credited, also after a restart")
  func latePayment() {
    var till = till(answering: .refused("PAYMENT_FAILED")) { _ in .notFound }
    _ = till.answer(.pay(till.invoices[0], deadline: .maximum), for: 1)
    till.books.restart(0)
    till.connect()
    till.wait()
    #expect(till.books.accounts(0).journal(of: renter.nodeID).lightning.receivedMicros == 2_000_000)
  }

  @Test("a stuck payment is credited within twenty seconds of its arrival", arguments: [26, 30, 34])
  func promptCredit(stuckTicks: Int) {
    var till = Till()
    till.habit = { _, side in side == 1 ? .unanswered("") : nil }
    till.buy()
    till.tick(times: stuckTicks)
    #expect(till.books.accounts(1).lightningStatus.paymentUnderWay(to: provider.nodeID)?.memo.satoshis == 1000)
    _ = till.answer(.pay(till.invoices[0], deadline: .maximum), for: 1)
    till.tick(times: 4)
    #expect(till.books.journal(0).lightning.receivedMicros == 1_000_000)
  }

  @Test("an invoice that is only reported as closed is confirmed if the history has it, and not otherwise")
  func closedInvoice() {
    for isListed in [true, false] {
      var till = Till()
      till.habit = { request, side in
        switch request {
        case .lookUp(let hash) where side == 0: Self.record(hash, .incoming, .closed)
        case .history where !isListed: .transfers([])
        default: nil
        }
      }
      till.buy()
      till.wait()
      #expect(till.books.balances[0] == (isListed ? -1_000_000 : 0))
    }
  }

  @Test("an invoice with the hash of its description is paid")
  func hashedDescription() {
    var till = Till()
    till.hashesDescriptions = true
    till.buy()
    till.wait()
    #expect(till.satoshis == [1000] && till.books.accounts(1).lightningStatus.isTaken(by: provider.nodeID))
  }

  @Test("a fee that only the history states counts towards the daily limit and the earnings, also after a restart")
  func fees() {
    var till = Till()
    till.feeMillisatoshis = 40_500
    till.buy()
    till.books.post(.lightning(.planned([:])), to: 1)
    till.wait()
    for side in 0...1 { till.books.restart(side) }
    #expect(till.books.accounts(1).lightningStatus.spentSatoshis(now: till.books.now) == 1041)
    #expect(Income(of: till.books.accounts(0)).adjustments.map(\.micros) == [-40_500])
  }

  @Test("the comparison with the wallet's history names what only one side has")
  func comparison() throws {
    var till = Till()
    let start = till.books.now
    till.buy()
    let rate = try #require(till.wallets[0].rate)
    let memo = InvoiceMemo(
      .payment, satoshis: 7, rate: rate, payer: renter.nodeID, payee: provider, network: networkID, now: start)
    _ = till.answer(.pay(till.issue(memo), deadline: .maximum), for: 1)
    guard case .transfers(let listed) = till.answer(.history(.incoming, since: .zero, offset: 0), for: 0) else {
      throw LightningProblem.notAnswering
    }
    func differences(_ transfers: [WalletTransfer]) -> [String] {
      let listing = HistoryComparison.Listing(
        .incoming, transfers, isWhole: true, since: .zero, readAt: start + 60 * minute)
      return HistoryComparison([listing], with: till.books.accounts(0)).differences.map { "\($0.side) \($0.satoshis)" }
    }
    #expect(differences([listed[0]]) == [])
    #expect(differences(listed) == ["wallet 7"])
    #expect(differences([]) == ["accounts 1000"])
  }
}
