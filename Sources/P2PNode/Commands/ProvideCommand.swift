import ArgumentParser
import Foundation
import NodeServer

/// `p2pnode provide`: from a machine that has joined a market to GPUs on sale.
struct ProvideCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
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
  @Option(help: ArgumentHelp("Where the machine is, such as EU-FR.", valueName: "region")) var region: String?
  @OptionGroup(title: "Getting paid") var payment: PaymentOptions
  @Option(
    help: ArgumentHelp(
      "How much one stranger may owe you; 0 makes strangers pay first (default: \(StrangerCredit.standard)).",
      valueName: "amount"))
  var credit: String?
  @Flag(name: .shortAndLong, help: "Ask nothing: install missing packages, accept the suggested price, and sell.")
  var yes = false
  @Flag(help: "Stop selling, and stop the services once no lease needs them.") var undo = false
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption
  @Argument(
    parsing: .postTerminator,
    help: ArgumentHelp("After --: options of p2pnode worker, which replace the saved ones.", valueName: "worker option")
  )
  var workerOptions: [String] = []

  func validate() throws {
    let hasSettings = !price.isEmpty || region != nil || credit != nil || payment.isGiven || !workerOptions.isEmpty
    if undo, hasSettings { throw ValidationError("--undo cannot be combined with options that set the machine up.") }
  }

  func perform() async throws {
    guard geteuid() == 0 else { throw JobError("only root can run renters' containers. Run: sudo p2pnode provide") }
    guard yes || Terminal.isInteractive else {
      throw JobError("there is no terminal to ask questions on. Add --yes to accept the suggested answers.")
    }
    let dialog = SetupDialog(acceptsDefaults: yes)
    let node = try ProviderNode.find(named: data.named)
    let worker = try ProviderWorker(options: workerOptions)
    let services = try node.services(worker: worker)
    if undo {
      try await ProviderRemoval(node: node, services: services, dialog: dialog).run(passphrase: passphrase.source)
    } else {
      try await setUp(node, worker, services, dialog)
    }
  }

  private func setUp(
    _ node: ProviderNode, _ worker: ProviderWorker, _ services: any ProviderServices, _ dialog: SetupDialog
  ) async throws {
    // The flags are checked first, since the machine's check can take minutes.
    let typedPrices = try TypedPrices(price)
    let stated = try node.statedSettings()
    var settings = payment.settings(besides: stated)
    settings.merge(StrangerCredit.settings(credit, besides: stated)) { $1 }
    settings[ConfigurationKey.worker.name] = worker.socket
    try node.check(settings)

    try await worker.prepareMachine(dialog)
    if !payment.isGiven, PaymentSetting.methods(in: stated).isEmpty {
      settings.merge(try await PaymentQuestion(node: node, dialog: dialog).settings(besides: stated)) { $1 }
    }
    try await services.start(with: settings, passphrase: passphrase.source)

    let sale = MachineSale(node: node, dialog: dialog)
    try await sale.start(prices: typedPrices, region: region)
    try await ProviderSummary(node: node, services: services).show()
  }
}
