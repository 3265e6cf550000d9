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
@testable import LightningPayments
@testable import Payments

@Suite("Paying by Lightning")
struct LightningTests {
  @Test("ten minutes in advance admit a stranger, and come back at their own rate if it buys nothing")
  func prepayment() {
    var till = Till()
    till.connect()
    #expect(till.plan.trustedMicros == 1_000_000 && till.plan.isRefundable)
    #expect(till.books.accounts(0).creditStatus(of: renter.nodeID).admission == .coveredOnly)
    till.buy()
    #expect(till.satoshis == [1000] && till.books.balances == [-1_000_000, 1_000_000])
    #expect(till.books.accounts(0).creditStatus(of: renter.nodeID).admission == .onCredit)

    till.wallets = [Till.wallet(rate: 50_000), Till.wallet(rate: 50_000)]
    till.connect()
    till.books.post(.lightning(.planned([:])), to: 1)
    till.wait()
    #expect(till.satoshis == [1000, -1000] && till.books.balances == [0, 0])
    #expect(till.books.accounts(0).lightningStatus.spentSatoshis(now: till.books.now) == 1000)
    #expect(till.books.sides.allSatisfy { StoredLedger(Array($0.disk.values)).openInvoices.isEmpty })
  }

  @Test("a top-up costs the same at any moment within a second", arguments: [0, 999] as [TimeSpan])
  func topUp(milliseconds: TimeSpan) {
    let now = start + 10 * minute + milliseconds
    let rest = UnbilledTime(restOf: .lease(makeSale(), agreed: 0), LeaseRules(), now: now)
    let prepayment = Prepayment([rest], aheadMilliseconds: 15 * minute, LeaseRules(), now: now)
    #expect(prepayment.dueMicros(debtMicros: 0, creditMicros: 0) == dollar)
  }

  @Test("a restored payee credits its former key's invoice, unless the rate is far above its own", arguments: [1, 2])
  func invoiceOfFormerKey(rateFactor: Int) throws {
    var books = Books()
    let paidAt = books.now
    let rate = try #require(BitcoinRate(micros: Int64(rateFactor) * 100_000_000_000))
    let memo = InvoiceMemo(
      .payment, satoshis: 1000, rate: rate, payer: renter.nodeID, payee: provider, network: networkID, now: paidAt)
    books.rotate(0, to: Identity(seed: [UInt8](repeating: 9, count: 32)))
    books.now = books.now + minute
    books.restart(0, with: [], isRestored: true)

    let context = books.accounts(0).payerContext
    let hash: PaymentHash = Blake2b.hash([1])
    let payment = Payment(hash, memo, payer: renter.nodeID, payee: context.own, time: paidAt, currency: "USD")
    var account = Account(with: renter.nodeID, ownKeys: context.ownKeys)
    account.add(.payment(.signed(payment, by: renter, network: networkID)), isOwn: false)
    let transfer = WalletTransfer(
      hash: hash, .incoming, state: .settled, time: paidAt, millisatoshis: 1_000_000, description: memo.text,
      feeMillisatoshis: nil)
    account.confirm(transfer, in: Till.wallet(), context)
    #expect(account.record.hasAgreedPayment == (rateFactor == 1))
  }

  @Test("an advance that was paid by hand is not returned in bitcoin")
  func manualAdvance() throws {
    var till = Till()
    till.buy()
    let payment = till.books.payment(50_000_000)
    try till.books.note(payment)
    try till.books.answer(payment)
    till.books.post(.lightning(.planned([:])), to: 1)
    till.wait()
    till.wait()
    #expect(till.satoshis == [1000, -1000] && till.books.balances == [-50_000_000, 50_000_000])
  }

  @Test("while a refund is stuck, the renter neither relies on that money nor pays again")
  func stuckRefund() {
    var till = Till()
    till.buy()
    till.habit = { request, side in
      if case .pay = request, side == 0 { .unanswered("") } else { nil }
    }
    till.books.post(.lightning(.planned([:])), to: 1)
    till.wait()
    #expect(till.books.accounts(1).lightningStatus.returningMicros(from: provider.nodeID) == 1_000_000)
    #expect(till.plan.problem == .refundUnderWay)

    _ = till.answer(.pay(till.invoices[1], deadline: .maximum), for: 0)
    till.wait()
    #expect(till.plan.problem == nil && till.books.balances == [0, 0])
  }

  @Test("a refund that the renter does not sign for covers nothing")
  func unsignedRefund() {
    var till = Till()
    till.buy()
    till.books.post(.lightning(.planned([:])), to: 1)
    till.books.heal()
    till.settle { $0.satoshis.count == 2 }
    #expect(till.satoshis == [1000, -1000])
    #expect(!till.books.accounts(0).creditStatus(of: renter.nodeID).sells)

    // The refund is entered, and the renter changes its key instead of answering.
    till.books.isConnected = false
    till.books.settle()
    let successor = Identity.generate().nodeID
    till.books.post(.handedOver(from: renter.nodeID, to: successor), to: 0)
    till.books.settle()
    #expect(till.books.accounts(0).journal(of: successor).agreed.net == -1_000_000)
    #expect(!till.books.accounts(0).creditStatus(of: successor).sells)
  }

  @Test("nothing is paid at a bad rate, on another network, or beyond the daily limit")
  func checks() throws {
    let cheap = Till.wallet(rate: 96_000)
    var limited = Till.wallet()
    limited.policy.maxPerDaySatoshis = 999
    let cases: [([LightningWallet], LightningProblem)] = [
      ([cheap, Till.wallet()], .rate(theirs: try #require(cheap.rate), own: try #require(limited.rate))),
      ([Till.wallet(network: .mainnet), Till.wallet()], .otherNetwork(.mainnet)),
      ([Till.wallet(), limited], .dailyLimit(satoshis: 1000)),
    ]
    for (wallets, problem) in cases {
      var till = Till()
      till.wallets = wallets
      till.buy()
      #expect(till.plan.problem == problem && till.paid.isEmpty)
    }
  }

  @Test("a debt beyond the daily limit is paid up to the limit, and the rest is reported")
  func restOfLimit() {
    var till = Till()
    till.wallets[1].policy.maxPerDaySatoshis = 400
    till.books.receive(.charge(.lease(makeSale(minutes: 15), agreed: 15)), from: provider, on: 1)
    till.wait()
    till.connect()
    till.wait()
    let problem = till.books.accounts(1).lightningStatus.problem(with: provider.nodeID, now: till.books.now)
    #expect(till.satoshis == [400] && problem == .dailyLimit(satoshis: 600))
  }

  @Test("an invoice for more than was asked, or at another rate than was stated, is not paid")
  func dishonestInvoice() throws {
    for (satoshis, rate) in [(1001, 100_000), (2000, 50_000)] as [(Int64, Int64)] {
      var till = Till()
      till.connect()
      till.books.post(.lightning(.planned([provider.nodeID: till.hours])), to: 1)
      var message = AccountMessage()
      message.lightning.terms = till.wallets[0].terms
      message.lightning.invoice = till.issue(
        InvoiceMemo(
          .payment, satoshis: satoshis, rate: try #require(BitcoinRate(micros: rate * 1_000_000)), payer: renter.nodeID,
          payee: provider, network: networkID, now: till.books.now))
      till.books.post(.received(.account(message.encoded()), from: provider.nodeID), to: 1)
      till.settle()
      #expect(till.satoshis == [1000] && till.paid[0].invoice != message.lightning.invoice)
    }
  }

  @Test("a claim is confirmed only for an invoice that the payee made, and for what that says")
  func dishonestClaim() throws {
    var till = Till()
    till.connect()
    let rate = try #require(till.wallets[0].rate)
    let genuine = InvoiceMemo(
      .payment, satoshis: 10, rate: rate, payer: renter.nodeID, payee: provider, network: networkID, now: till.books.now
    )
    let forged = try #require(InvoiceMemo(genuine.text.replacing("100000.00", with: "900000.00")))
    let cases = [(forged, forged, true), (genuine, forged, true), (genuine, genuine, false), (genuine, genuine, true)]
    for (inWallet, claimed, isPaid) in cases {
      #expect(till.books.balances == [0, 0])
      let invoice = till.issue(inWallet)
      if isPaid { _ = till.answer(.pay(invoice, deadline: .maximum), for: 1) }
      try till.books.note(
        Payment(
          invoice.hash, claimed, payer: renter.nodeID, payee: provider.nodeID, time: till.books.now, currency: "USD"))
      till.settle()
    }
    #expect(till.books.balances == [-10_000, 10_000])
  }

  @Test("a provider that hides a payment from a restored renter, and then declines it, is not paid again")
  func hiddenPayment() throws {
    var till = Till()
    till.buy()
    till.books.restart(0, with: [])
    till.books.restart(1, with: [], isRestored: true)
    till.books.post(.lightning(.wallet(till.wallets[1])), to: 1)
    till.settle()
    let payment = try #require(till.books.accounts(0).waitingPayments.first)
    try till.books.answer(payment, wasReceived: false)
    till.buy()
    till.wait()
    #expect(till.satoshis == [1000])
    #expect(till.plan.problem == .unconfirmed(till.invoices[0].hash))
  }

  @Test("a debt that Lightning may be paying is left alone by the other methods")
  func oneMethod() {
    var till = Till()
    till.books.receive(.charge(.lease(makeSale(minutes: 15), agreed: 15)), from: provider, on: 1)
    till.books.heal()
    till.books.heal()
    func others() -> [Int64] {
      let accounts = till.books.accounts(1)
      let forDeposits = till.books.sides[1].core.walletDemand(now: till.books.now).rentals.map(\.owedMicros)
      return forDeposits + [accounts.suggestedPaymentMicros(to: provider.nodeID, now: till.books.now)]
    }
    #expect(others() == [1_000_000, 1_000_000])
    for side in 0...1 { till.books.post(.lightning(.wallet(till.wallets[side])), to: side) }
    till.books.post(.asked(provider.nodeID, opens: false), to: 1)
    till.settle { !$0.books.sides[1].calls.isEmpty }
    #expect(till.paid.isEmpty && others() == [0, 0])
    till.books.restart(1)
    #expect(others() == [0, 0])
  }
}
