import Accounts
import Coordination
import Lightning
import LightningClient
import Logging
import Market
import NodeCrypto
import Synchronization

/// Connects the ledger to the owner's Lightning wallet. Without a connection in the settings it does nothing.
@LedgerActor
final class LightningRuntime {
  private static let tick = Duration.seconds(5)
  /// How long a question waits for a fresh answer from the wallet.
  private static let refreshTimeout = Duration.seconds(3)

  let ledger: LedgerRuntime
  private(set) var settings: LightningSettings?
  /// Nil without settings, and if their connection cannot be decrypted.
  private(set) var watch: LightningWatch?
  private let hasSettings = Atomic(false)
  private var isRunning = false
  private var finishedPolls = 0

  init(_ context: NodeContext, ledger: LedgerRuntime) {
    self.ledger = ledger
    configure(context.settings.optionalSection())
    ledger.observe { update in
      switch update {
      case .started:
        self.isRunning = true
        LedgerActor.post { self.publish() }
        self.poll()
      case .callWallet(let call): self.make(call)
      default: break
      }
    }
  }

  nonisolated var isOn: Bool { hasSettings.load(ordering: .relaxed) }
  nonisolated var text: LightningText { LightningText(currency: ledger.node.genesis.currency) }

  func planner() -> (any AutomaticPayment)? {
    settings == nil ? nil : LightningPlanner { [text] in text.sentence($0) }
  }

  nonisolated func cover(_ purchases: [PlannedPurchase]) { ledger.post(.lightning(.planned(purchases.prepayments))) }

  func refresh() async { if watch?.isFresh == false { await pollAndWait() } }

  /// Reads the wallet's latest payments, and waits a moment for them.
  func readRecentHistory() async {
    guard let watch, watch.failure == nil, isRunning else { return }
    let history = watch.history
    history.refresh { [ledger] in ledger.changes.signal() }
    await ledger.changes.waitUntil(atMost: Self.refreshTimeout) { @Sendable in await !history.isReading }
  }

  private func pollAndWait() async {
    guard watch != nil, isRunning else { return }
    let before = finishedPolls
    poll()
    await ledger.changes.waitUntil(atMost: Self.refreshTimeout) { @Sendable in await self.finishedPolls > before }
  }

  /// Writes values to `config.yaml`, and applies them.
  nonisolated func save(_ values: [String: String]) async throws {
    let source = ledger.configuration
    try await source.edits.run {
      do {
        try source.edited(values).save()
        await self.apply(try source.settings())
      } catch {
        throw Problem.notNow("The Lightning settings were not changed", "\(error)")
      }
    }
  }

  /// Lets the identity that is about to take over use the wallet too.
  func bequeath(to successor: NodeID) async throws {
    guard let shared = settings?.connection.shared(by: ledger.identity, with: successor) else { return }
    try await save([LightningSettings.connection.name: shared.text])
  }

  private func configure(_ new: LightningSettings?) {
    if new?.connection != settings?.connection {
      Task { [client = watch?.client] in await client?.close() }
      let connection = new?.connection.open(with: ledger.identity)
      watch = connection.map { LightningWatch($0, clock: ledger.clock, currency: ledger.node.genesis.currency) }
    }
    watch?.statedRateSource = new?.rateSource
    settings = new
    hasSettings.store(new != nil, ordering: .relaxed)
  }

  private func poll() {
    guard isRunning, let watch else { return }
    Task {
      await watch.update()
      finishedPolls += 1
      publish()
      ledger.changes.signal()
    }
  }

  /// Tells the ledger what is known of the wallet, if that has changed.
  private func publish() {
    let wallet = settings.map { watch?.wallet($0.policy) ?? LightningWallet(policy: $0.policy) }
    guard isRunning, wallet != ledger.core.accounts.lightningStatus.wallet else { return }
    ledger.handle(.lightning(.wallet(wallet)))
    ledger.publishTerms()
  }

  private func make(_ call: LightningCall) {
    // How a slow payment has ended is often known only from its answer.
    var lateAnswer: WalletClient.LateAnswer?
    if case .pay = call.request { lateAnswer = { answer in LedgerActor.post { self.take(answer, to: call) } } }
    Task { [client = watch?.client, lateAnswer] in
      let answer = await client?.ask(call.request, lateAnswer: lateAnswer)
      take(answer ?? .unanswered("no wallet is connected"), to: call)
    }
  }

  private func take(_ answer: WalletAnswer, to call: LightningCall) {
    guard isRunning else { return }
    ledger.handle(.lightning(.answered(call, answer)))
    guard case .pay(let invoice, _) = call.request else { return }
    log(answer, paying: invoice, to: call.node)
    poll()
  }

  private func log(_ answer: WalletAnswer, paying invoice: LightningInvoice, to node: NodeID?) {
    var metadata: Logger.Metadata = [
      "node": "\(node?.short() ?? "")", "hash": "\(invoice.hash.hex)",
      "satoshis": "\((invoice.millisatoshis ?? 0) / 1000)",
    ]
    if case .paid = answer { return ledger.logger.info("paid a Lightning invoice", metadata: metadata) }
    metadata["why"] = "\(answer.failure)"
    ledger.logger.warning("a Lightning payment has not succeeded yet; checking its outcome", metadata: metadata)
  }

  private func tick() async {
    guard !ledger.node.isResting else {
      await watch?.rest()
      return
    }
    publish()
    if watch?.isPollDue == true { poll() }
  }

  private func change(to new: LightningSettings?) async {
    guard new != settings else { return }
    configure(new)
    publish()
    await pollAndWait()
  }

  private func stop() async {
    isRunning = false
    await watch?.client.close()
  }
}

nonisolated extension LightningRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [LightningSettings.self]

  func apply(_ settings: NodeSettings) async { await change(to: settings.optionalSection()) }

  func run() async throws {
    await Periodic.run(every: Self.tick) { await self.tick() }
    await stop()
  }
}
