import Accounts
import Coordination
import Lightning
import Market
import NodeCrypto

/// An owner's Lightning wallet, behind a relay that drops, repeats and delays messages while the world is faulty.
final class ModelWallet {
  private static let patienceMilliseconds: Int64 = 15_000
  private static let historyPageLength = 5

  let policy: LightningPolicy
  let canPay: Bool
  var rateMicros: Int64 = 100_000 * .dollar
  /// A revoked connection is silent.
  var isRevoked = false
  /// Runs when the wallet next begins a payment.
  var duringNextPayment: (() -> Void)?
  /// What its node was about to buy, and when.
  private(set) var plans: [(time: Timestamp, wanted: WantedTime)] = []
  private unowned let owner: Owner
  private unowned let network: ModelLightning

  init(of owner: Owner, on network: ModelLightning, policy: LightningPolicy, canPay: Bool) {
    self.owner = owner
    self.network = network
    self.policy = policy
    self.canPay = canPay
  }

  private var world: World { network.world }
  private var isFaultDue: Bool { world.isFaulty && world.happens(oneIn: 12) }

  func notePlanned(_ wanted: WantedTime) { plans.append((world.time, wanted)) }

  /// Tells the node what its watch of the wallet would find.
  func report() {
    var wallet = LightningWallet(policy: policy)
    wallet.abilities = isRevoked ? nil : WalletAbilities(network: .regtest, canReceive: true, canPay: canPay)
    wallet.rate = BitcoinRate(micros: rateMicros)
    owner.node?.post(.lightning(.wallet(wallet)))
    owner.node?.leases.publishListing()
  }

  /// Answers once: with the first response that gets through, or when the time is up.
  func ask(_ request: WalletRequest, then reply: @escaping (WalletAnswer) -> Void) {
    var isAnswered = false
    func answer(_ answer: WalletAnswer) { if !exchange(&isAnswered, with: true) { reply(answer) } }
    world.after(Self.patienceMilliseconds) { answer(.failed("no answer")) }
    relay { [self] in
      guard !isRevoked else { return }
      carryOut(request) { [self] response in relay { answer(response) } }
    }
  }

  private func relay(_ deliver: @escaping () -> Void) {
    let isFaulty = isFaultDue
    for _ in 0..<(isFaulty ? world.draw(0...2) : 1) { world.after(world.draw(50...(isFaulty ? 40_000 : 300)), deliver) }
  }

  private func carryOut(_ request: WalletRequest, respond: @escaping (WalletAnswer) -> Void) {
    switch request {
    case .describe, .balance: preconditionFailure("the ledger does not ask for that")
    case .makeInvoice(let memo): respond(.invoice(network.issue(memo, by: owner)))
    case .pay(let invoice, let deadline):
      guard world.time < deadline else { return }
      network.pay(invoice.hash, by: owner, report: respond)
      duringNextPayment.take()?()
    case .lookUp(let hash):
      // Some wallets do not find a payment for a moment.
      guard let invoice = network[hash], invoice.payee === owner || invoice.payer === owner,
        invoice.state != .settled || world.time > invoice.encoded.expiry || !isFaultDue
      else { return respond(.notFound) }
      respond(.transfer(transfer(invoice)))
    case .history(let since, let offset):
      let paid = network.payments(from: owner).filter { $0.state == .settled && $0.encoded.creationTime >= since }
      respond(.transfers(paid.reversed().dropFirst(offset).prefix(Self.historyPageLength).map(transfer)))
    }
  }

  private func transfer(_ invoice: ModelLightning.Invoice) -> WalletTransfer {
    let isIncoming = invoice.payee === owner
    let encoded = invoice.encoded
    // The payee's wallet calls an invoice expired although its payment is still held.
    let hasFailed = isIncoming ? world.time > encoded.expiry : invoice.state == .failed
    return WalletTransfer(
      hash: encoded.hash, isIncoming: isIncoming,
      state: invoice.state == .settled ? .settled : hasFailed ? .failed : .unknown,
      time: encoded.creationTime, millisatoshis: encoded.millisatoshis ?? 0, description: encoded.description)
  }
}
