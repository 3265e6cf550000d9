import ArgumentParser
import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import TaskFiles
import WorkerProtocol

/// The options of `rent` that say what to rent.
struct RentalOptions: ParsableArguments {
  private static let usualIdleLimitMs: TimeSpan = 1_800_000
  /// Further ahead than any provider sells.
  private static let longestOpenEndedMs: TimeSpan = 365 * 86_400_000

  @Argument(
    help: ArgumentHelp(
      "A GPU such as 4090, H100:8 or 40GB+, or several with commas between them (default: any). After --, a command.",
      valueName: "gpu"))
  var words: [String] = []
  @Option(help: ArgumentHelp("The number of GPUs (default: 1).", valueName: "count")) var gpus: String?
  @Option(name: .customLong("for"), help: ArgumentHelp("For how long (default: 1h).", valueName: "span"))
  var duration: String?
  @Option(
    help: ArgumentHelp(
      "Rent without choosing an end: until you end it, it is idle, or it has cost this much.", valueName: "amount"))
  var atMost: String?
  @Option(
    help: ArgumentHelp(
      "Restore these files to /workspace, and keep saving them on this computer. The GPU and the image default to "
        + "those of its last rental.", valueName: "name"))
  var workspace: String?
  @Flag(help: "Save nothing. By default, up to 20 GB of /workspace are saved on the node's computer.")
  var noSave: Bool = false
  @Option(help: .maxPrice) var maxPrice: String?
  @Option(help: .template("Start a tool, and print its local URL.")) var template: String?
  @Option(help: "The container image (default: the provider's own).") var image: String?
  @Flag(help: "Run the image's own command, and forward the ports that it exposes.") var entrypoint: Bool = false
  @Option(
    name: .customLong("port"),
    help: ArgumentHelp("Forward this port, and print its URL once it answers.", valueName: "port"))
  var ports: [String] = []
  @Option(
    help: ArgumentHelp(
      "An environment variable. Without a value, it is copied from this shell.", valueName: "name[=value]"))
  var env: [String] = []
  @OptionGroup var requirements: MachineOptions
  @Option(help: ArgumentHelp("Prefer machines in or near it, such as EU or FR.", valueName: "region")) var near: String?
  @Option(help: ArgumentHelp("Rent only from this provider.", valueName: "id")) var provider: String?
  @Option(
    help: ArgumentHelp(
      "End the lease after this long without a login, traffic or work, or `never` (default: 30m with --at-most).",
      valueName: "span"))
  var stopIdle: String?
  @Flag(help: "Pause the lease while your node is off, so that you pay only for time that it has checked.")
  var attended = false
  @Flag(help: .interruptible) var interruptible = false
  @Flag(help: .partialMarket) var partialMarket = false

  /// - Parameters:
  ///   - former: the request for the workspace's last rental, which fills in what the options leave out.
  ///   - terminatedCount: how many of the words stood after `--`.
  func request(
    classes: [NetworkDocument.GPUClassDocument], resuming former: PurchaseRequest?, terminatedCount: Int = 0
  ) throws -> PurchaseRequest {
    let line = RentalLine(words, terminatedCount: terminatedCount, hasPorts: !ports.isEmpty, classes: classes)
    let launch = try launchOptions(for: line, resuming: former?.machines?.first)
    let program = try RentalProgram(
      template: launch.loadTemplate(classes: classes), command: line.command, ports: LeaseTool.ports(typed: ports),
      runsEntrypoint: entrypoint, hasImage: image != nil, resuming: former)
    var file = program.file(classes: classes)
    for warning in file.allWarnings { Terminal.write(TerminalText.clean("warning: \(warning)"), to: .error) }
    if launch.classes == nil, !file.accelerators.isEmpty {
      Terminal.write(TerminalText.clean("The template asks for \(file.accelerators.excerpt)."), to: .error)
    }
    let priceLimit = try maxPrice.map { try LaunchOptions.amount($0, "--max-price") }
    for index in file.task.resources.indices {
      file.task.resources[index].hourlyMicros = priceLimit ?? file.task.resources[index].hourlyMicros
    }
    let (task, variables) = try launch.task(from: file, environment: User.computer.environment(for: env))

    var machines = task.resources.map(\.request)
    for index in machines.indices where machines[index].required?.isEmpty != false {
      machines[index].required = former?.machines?.first?.required ?? machines[index].required
    }
    let setup = try program.setup(variables: variables)
    var request = PurchaseRequest(machines: machines, durationMs: task.workMs)
    request.near = task.near ?? former?.near
    request.provider = provider
    request.unattended = attended ? false : nil
    request.command = setup.command
    request.environment = setup.environment
    guard !noSave || workspace == nil else {
      throw CommandFailure("--workspace saves the files, so leave out --no-save")
    }
    request.workspace = workspace
    request.savesFiles = noSave ? false : nil
    request.atMostMicros = try atMost.map { try LaunchOptions.amount($0, "--at-most") }
    if atMost != nil, duration == nil { request.durationMs = Self.longestOpenEndedMs }
    request.stopIdleMs = try idleLimitMs()
    request.chains = true
    request.partialMarket = partialMarket
    return request
  }

  private func idleLimitMs() throws -> TimeSpan? {
    guard stopIdle != "never" else { return nil }
    guard let stopIdle else { return atMost == nil ? nil : Self.usualIdleLimitMs }
    guard let limitMs = try? LaunchOptions.span(stopIdle, "--stop-idle"), IdleLimit.allowedMs.contains(limitMs) else {
      throw CommandFailure("--stop-idle", is: stopIdle, allowed: "1m to 30d, or never")
    }
    return limitMs
  }

  /// The rental as a task of one step, so that its options are read like a job's.
  private func launchOptions(for line: RentalLine, resuming former: MachineRequest?) throws -> LaunchOptions {
    guard line.gpu?.contains(/\.(py|sh)\b|\//) != true else {
      throw CommandFailure(
        "the GPU", is: line.gpu ?? "", allowed: "one that `p2pnode classes` lists. A command goes after --")
    }
    let typed = try line.gpu.map { try GPURequest($0, name: "the GPU") }
    var options = try LaunchOptions.parse([])
    options.classes = typed == nil ? former?.gpuClasses.joined(separator: ",") : typed?.model
    options.gpus = gpus ?? (typed?.count ?? former?.gpus).map { "\($0)" }
    options.work = duration ?? "1h"
    options.step = options.work
    options.template = template
    options.image = image
    options.env = env
    options.machine = requirements
    options.near = near
    options.interruptible = interruptible
    return options
  }
}
