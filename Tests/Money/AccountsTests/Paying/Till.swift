import Leases
import LedgerSimulator
import Lightning
import Market
import NodeCrypto
import Records
import Settlement

@testable import Accounts
@testable import LeaseFixtures
@testable import LightningPayments

/// Two ledgers whose wallets answer at once. The simulation has the faults of wallets and relays; these tests have
/// nodes that cheat.
struct Till {
  var books: Books
  var wallets = [Self.wallet(), Self.wallet()]
  /// Answers in the place of a wallet, unless it returns nil.
  var habit: (_ request: WalletRequest, _ side: Int) -> WalletAnswer? = { _, _ in nil }
  var hashesDescriptions = false
  var feeMillisatoshis: Int64?
  private(set) var invoices: [LightningInvoice] = []
  private(set) var paid: [(invoice: LightningInvoice, side: Int)] = []

  static func wallet(rate: Int64 = 100_000, network: BitcoinNetwork = .regtest) -> LightningWallet {
    var wallet = LightningWallet(policy: LightningPolicy())
    wallet.abilities = WalletAbilities(network: network, canReceive: true, canPay: true)
    wallet.rate = BitcoinRate(micros: rate * 1_000_000)
    return wallet
  }

  init() {
    var policy = MoneyPolicy()
    policy.strangerMicros = 0
    books = Books(policy: policy)
  }

  /// Six hours at 6 USD, of which ten minutes cost 1,000 satoshis.
  var hours: [UnbilledTime] { [UnbilledTime(from: books.now, to: books.now + 360 * minute, micros: 36_000_000)] }
  var plan: LightningPlan { LightningPlan(for: hours, from: provider.nodeID, in: books.accounts(1), now: books.now) }
  var satoshis: [Int64] { paid.map { ($0.invoice.millisatoshis ?? 0) / ($0.side == 1 ? 1000 : -1000) } }

  mutating func connect() {
    for side in 0...1 { books.post(.lightning(.wallet(wallets[side])), to: side) }
    books.post(.asked(provider.nodeID, opens: false), to: 1)
    settle()
  }

  mutating func buy() {
    connect()
    books.post(.lightning(.planned([provider.nodeID: hours])), to: 1)
    settle()
  }

  mutating func settle(until isDone: (Till) -> Bool = { _ in false }) {
    books.settle()
    while !isDone(self), let side = (0...1).first(where: { !books.sides[$0].calls.isEmpty }) {
      let call = books.sides[side].calls.removeFirst()
      let answer = habit(call.request, side) ?? answer(call.request, for: side)
      books.post(.lightning(.answered(call, answer)), to: side)
      if !isDone(self) { books.settle() }
    }
  }

  mutating func wait() {
    for _ in 0..<3 {
      books.heal()
      settle()
    }
  }

  /// Lets five seconds pass each time.
  mutating func tick(times: Int) {
    for _ in 0..<times {
      books.now = books.now + 5000
      for side in [1, 0] { books.post(.tick(connected: []), to: side) }
      settle()
    }
  }

  mutating func issue(_ memo: InvoiceMemo) -> LightningInvoice {
    let hash: PaymentHash = Blake2b.hash([UInt8(invoices.count)])
    let invoice = LightningInvoice(memo, hash: hash, isHashed: hashesDescriptions, now: books.now)
    invoices.append(invoice.described(as: memo.text))
    return invoices[invoices.count - 1]
  }

  mutating func answer(_ request: WalletRequest, for side: Int) -> WalletAnswer {
    func transfer(_ payment: (invoice: LightningInvoice, side: Int)) -> WalletTransfer {
      WalletTransfer(
        hash: payment.invoice.hash, payment.side == side ? .outgoing : .incoming, state: .settled,
        time: payment.invoice.creationTime, millisatoshis: payment.invoice.millisatoshis ?? 0,
        description: payment.invoice.description, feeMillisatoshis: feeMillisatoshis)
    }
    switch request {
    case .makeInvoice(let memo): return .invoice(issue(memo))
    case .pay(let invoice, _):
      paid.append((invoice, side))
      return .paid(feeMillisatoshis: nil)
    case .lookUp(let hash): return paid.first { $0.invoice.hash == hash }.map { .transfer(transfer($0)) } ?? .notFound
    case .history(let direction, _, let offset):
      return .transfers(Array(paid.map(transfer).filter { $0.direction == direction }.dropFirst(offset)))
    case .describe, .balance: return .failed("unexpected")
    }
  }
}
