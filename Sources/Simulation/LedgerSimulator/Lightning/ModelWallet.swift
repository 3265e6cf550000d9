import Accounts
import Coordination
import Lightning
import Market

/// An owner's Lightning wallet, behind a relay that drops, repeats and delays messages while the world is faulty.
final class ModelWallet {
  private static let timeoutMilliseconds: TimeSpan = 15_000
  private static let historyPageLength = 5

  let policy: LightningPolicy
  let canPay: Bool
  let dialect: WalletDialect
  var rateMicros: Int64 = 100_000 * .dollar
  /// A revoked connection is silent.
  var isRevoked = false
  /// Until then it refuses to pay, and keeps no record of that.
  var budgetReturnsAt = Timestamp.zero
  /// The owner has connected another wallet at this moment, which knows none of the earlier payments.
  var replacedAt = Timestamp.zero
  /// Runs when the wallet next begins a payment.
  var duringNextPayment: (() -> Void)?
  /// What its node was about to buy, and when.
  private(set) var plans: [(time: Timestamp, wanted: WantedTime)] = []
  private unowned let owner: Owner
  private unowned let network: ModelLightning

  init(of owner: Owner, on network: ModelLightning, dialect: WalletDialect, policy: LightningPolicy, canPay: Bool) {
    self.owner = owner
    self.network = network
    self.dialect = dialect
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

  /// Answers with the first response that gets through, or when the time is up. A payment's response can follow that.
  func ask(_ request: WalletRequest, then reply: @escaping (WalletAnswer) -> Void) {
    var isAnswered = false
    var wasReceived = false
    func answer(_ answer: WalletAnswer) { if !exchange(&isAnswered, with: true) { reply(answer) } }
    world.after(Self.timeoutMilliseconds) {
      guard !isAnswered else { return }
      if case .pay = request {} else { isAnswered = true }
      reply(.unanswered("no answer"))
    }
    relay { [self] in
      guard !isRevoked, !(exchange(&wasReceived, with: true) && dialect.ignoresRepeatedRequests) else { return }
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
    case .makeInvoice(let memo):
      respond(answer(to: request, about: network.issue(memo, by: owner, isHashed: dialect.hashesDescriptions)))
    case .pay(let invoice, let deadline):
      guard world.time < deadline, let known = network[invoice.hash] else { return }
      pay(known, for: request, respond: respond)
    case .lookUp(let hash):
      guard let invoice = network[hash], finds(invoice) else { return respond(error(dialect.unknownPaymentCode)) }
      respond(answer(to: request, about: invoice))
    case .history(let direction, let since, let offset):
      let listed = network.invoices.reversed().filter { invoice in
        let isOwn = direction == .incoming ? invoice.payee === owner : hasTried(invoice)
        return isOwn && invoice.state == .settled && invoice.encoded.creationTime >= since
      }
      let page = listed.dropFirst(offset).prefix(Self.historyPageLength)
      respond(.transfers(page.compactMap { record(of: $0).transfer(isListed: true) }))
    }
  }

  private func pay(
    _ invoice: ModelLightning.Invoice, for request: WalletRequest, respond: @escaping (WalletAnswer) -> Void
  ) {
    guard world.time >= budgetReturnsAt else { return respond(error("QUOTA_EXCEEDED")) }
    let hasBegun = network.pay(invoice, by: owner) { [self] in
      guard invoice.state == .settled else { return respond(error(dialect.errorCode(hasFailed: true))) }
      var record = record(of: invoice)
      if !dialect.statesFeeWhenPaying { record.feesPaid = nil }
      respond(record.answer(to: request) ?? error("OTHER"))
    }
    if !hasBegun { respond(error(dialect.errorCode(hasFailed: false))) }
    duringNextPayment.take()?()
  }

  private func hasTried(_ invoice: ModelLightning.Invoice) -> Bool {
    invoice.payer === owner && invoice.triedAt >= replacedAt
  }

  private func finds(_ invoice: ModelLightning.Invoice) -> Bool {
    guard invoice.payee === owner || (hasTried(invoice) && dialect.looksUpPayments) else { return false }
    // Some wallets do not find a payment for a moment.
    return invoice.state != .settled || world.time > invoice.encoded.expiry || !isFaultDue
  }

  private func record(of invoice: ModelLightning.Invoice) -> WalletRecord {
    dialect.record(of: invoice, isIncoming: invoice.payee === owner, now: world.time)
  }

  private func answer(to request: WalletRequest, about invoice: ModelLightning.Invoice) -> WalletAnswer {
    record(of: invoice).answer(to: request) ?? error("OTHER")
  }

  private func error(_ code: String) -> WalletAnswer { WalletAnswer(errorCode: code, reason: code) }
}
