import ArgumentParser
import CommandSupport
import Commands
import Foundation
import NodeAPI
import NodeClient
import NodeServer

/// `p2pnode provide`: from a machine that has joined a market to GPUs on sale.
package struct ProvideCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "provide", abstract: "Set up this machine, and sell its GPUs.",
    discussion: """
      Checks the machine, asks how you want to be paid, starts the node and the worker in the background, suggests a \
      price, and sells all free hours. Run it with sudo. You can run it again to change a setting.

      Example: sudo p2pnode provide
      Example: sudo p2pnode provide --price 0.35 --usdc ADDRESS --yes -- --gpu 0
      """)

  @Option(
    help: ArgumentHelp(
      "The price of a GPU-hour (default: a suggestion). With several kinds of GPU, repeat it as CLASS=AMOUNT.",
      valueName: "amount"))
  var price: [String] = []
  @OptionGroup var interruptible: InterruptibleOptions
  @OptionGroup var sale: SaleOptions

  @Option(help: "The name that renters see beside your id.") var name: String?
  @OptionGroup(title: "Getting paid") var payment: PaymentOptions
  @Option(
    help: ArgumentHelp(
      "How much one stranger may owe you; 0 makes strangers pay first (default: \(StrangerCredit.standard), or 0 "
        + "while you have no payment method).",
      valueName: "amount"))
  var credit: String?
  @Option(help: "What a renter pays after ending a lease early: the time used, or the whole window (default: used).")
  var billing: EarlyEndDocument?

  @Flag(inversion: .prefixedNo, help: "Ask your router to open the node's port, by UPnP or NAT-PMP (default: ask you).")
  var openPort: Bool?
  @Flag(help: "Download the templates' images ahead of time, so that renters start sooner (default: ask you).")
  var templateImages: Bool = false
  @Flag(name: .shortAndLong, help: "Ask nothing, and accept each suggestion, including packages and the price.")
  var yes = false
  @Flag(help: "Add the worker options after -- to the saved ones.") var add: Bool = false

  @Flag(help: "Stop selling, and stop the services once no lease needs them.") var undo = false
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption
  @Argument(
    parsing: .postTerminator,
    help: ArgumentHelp(
      "After --: options of p2pnode worker, which replace the saved ones without --add.", valueName: "worker option")
  )
  var workerOptions: [String] = []

  package init() {}

  package func validate() throws {
    let hasOffer = !price.isEmpty || interruptible.isGiven || sale.isGiven || name != nil
    let hasTerms = credit != nil || billing != nil || payment.isGiven
    let hasSettings = hasOffer || hasTerms || openPort != nil || templateImages || !workerOptions.isEmpty
    if add, workerOptions.isEmpty { throw ValidationError("--add needs worker options after --.") }
    if undo, hasSettings { throw ValidationError("--undo cannot be combined with options that set the machine up.") }
  }

  package func perform() async throws {
    guard geteuid() == 0 else {
      throw CommandFailure("only root can run renters' containers. Run this command with sudo.")
    }
    guard yes || Terminal.isInteractive else {
      throw CommandFailure("there is no terminal to ask questions on. Add --yes to accept the suggested answers.")
    }
    let dialog = SetupDialog(acceptsDefaults: yes)
    let node = try ProviderNode.find(named: data.named)
    var worker = try ProviderWorker(options: workerOptions, isAddition: add)
    if !undo, try await wantsTemplateImages(for: worker, on: node, dialog) {
      worker = try worker.keepingTemplateImages()
      dialog.say("The worker will download the templates' images in the background, and log its progress.")
    }
    let services = try node.services(worker: worker)
    if undo {
      try await ProviderRemoval(node: node, services: services, dialog: dialog).run(passphrase: passphrase.source)
    } else {
      try await setUp(node, worker, services, dialog)
    }
  }

  /// They take tens of gigabytes, so --yes alone does not download them, and only a new provider is asked.
  private func wantsTemplateImages(for worker: ProviderWorker, on node: ProviderNode, _ dialog: SetupDialog)
    async throws
    -> Bool
  {
    guard !templateImages, !yes, try !node.isProviding, worker.usesDefaultImage else { return templateImages }
    dialog.say("Renters prefer machines that have their image already. The templates' images take tens of gigabytes.")
    return await dialog.confirm("Download them in the background?")
  }

  private func setUp(
    _ node: ProviderNode, _ worker: ProviderWorker, _ services: any ProviderServices, _ dialog: SetupDialog
  ) async throws {
    // The flags are checked first, since the machine's check can take minutes.
    let typedPrices = try TypedPrices(price, currency: node.genesis.currency)
    try interruptible.check(in: node.genesis)
    try sale.check(in: node.genesis)
    let stated = try node.statedSettings()
    let question = PaymentQuestion(node: node, dialog: dialog)
    var settings = try await question.completing(payment).settings(besides: stated, in: node.genesis.currency)
    // Somebody who sells already keeps the terms that renters know.
    settings[BillingSetting.name] = billing?.rawValue
    settings[StrangerCredit.eachKey] = credit
    settings[ConfigurationKey.worker.name] = worker.socket
    settings[PortMappingSettings.name] = openPort.map { "\($0)" }
    settings["profile.name"] = name
    try node.check(settings)
    try await worker.confirmDroppedOptions(dialog)
    var connection = payment.lightning ? try ConnectionPrompt.read() : nil

    try await worker.prepareMachine(dialog)
    if !payment.isGiven, PaymentSetting.methods(in: stated).isEmpty {
      let (chosen, pasted) = try await question.settings(besides: stated)
      settings.merge(chosen) { $1 }
      connection = pasted
    }
    let canBePaid = connection != nil || !PaymentSetting.methods(in: stated.merging(settings) { $1 }).isEmpty
    settings.merge(StrangerCredit.settings(credit, besides: stated, canBePaid: canBePaid)) { $1 }
    try await confirmRestart(of: node, needed: worker.hasNewOptions || node.needsRestart(for: settings), dialog)
    try await services.start(with: settings, passphrase: passphrase.source)
    if let connection { try await connectLightning(connection, to: node, dialog) }

    try await MachineSale(node: node, dialog: dialog).start(prices: typedPrices, interruptible, sale)
    try await PortQuestion(node: node, dialog: dialog).run()
    try await BackupQuestion(node: node, dialog: dialog).run()
    try await ProviderSummary(node: node, services: services).show()
  }

  private func connectLightning(_ connection: String, to node: ProviderNode, _ dialog: SetupDialog) async throws {
    let request = LightningSetupRequest(connection: connection, rate: nil)
    let wallet = try await node.client.call(API.connectLightning, body: request)
    guard wallet.lightning?.canReceive != false || wallet.lightning?.state == .connecting else {
      throw CommandFailure(
        "that Lightning connection cannot make invoices. Run this again with --lightning and one that can")
    }
    if wallet.lightning?.canPay == false {
      dialog.say("The Lightning connection can only receive, so renters' unused prepayments stay in their accounts.")
    }
    for problem in wallet.problems { dialog.say(TerminalText.clean(problem)) }
  }

  private func confirmRestart(of node: ProviderNode, needed: Bool, _ dialog: SetupDialog) async throws {
    guard needed, try await node.client.statusIfRunning() != nil else { return }
    let running = try await node.client.leases().count { $0.role == .provider && $0.state == .ready }
    guard running > 0 else { return }
    dialog.say(
      "This change needs a restart, and \(running) of your leases \(running == 1 ? "is" : "are") running. They keep "
        + "running, but their renters' connections drop for a moment.")
    guard await dialog.confirm("Restart now?") else { throw CommandFailure("nothing was changed") }
  }
}

/// The setting that says what ending a lease early costs.
enum BillingSetting {
  static let name = "credit.early_end"
}

extension EarlyEndDocument: ExpressibleByArgument {}
