import ArgumentParser
import Foundation
import Jobs
import NodeAPI
import NodeClient
import NodeConsole
import Programs

/// `p2pnode rent`: from the name of a GPU to a shell.
struct RentCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
    commandName: "rent", abstract: "Rent a machine with GPUs, and open a shell on it.",
    discussion: """
      Starts your node in the background if it is not running, shows the best machines with their prices, and asks \
      before it buys. Leaving the shell does not end the lease.

      Example: p2pnode rent 4090 --for 2h
      Example: p2pnode rent H100:8 --for 30m --template jupyter
      """)

  /// How long a node that has just started gets to learn what is on offer.
  private static let discoveryTime = Duration.seconds(20)

  @Argument(help: "A GPU such as 4090, H100:8 or 40GB+, or several with commas between them (default: any).")
  var gpu: String?
  @Option(name: .customLong("for"), help: ArgumentHelp("For how long.", valueName: "span")) var duration = "1h"
  @Option(help: ArgumentHelp("The maximum hourly price of the whole machine.", valueName: "amount"))
  var maxPrice: String?
  @Option(help: "An image with its start command. jupyter and vllm end with a local URL instead of a shell.")
  var template: LeaseTemplate?
  @Option(help: "The container image (default: the provider's own).") var image: String?
  @Option(
    help: ArgumentHelp(
      "An environment variable. Without a value, it is copied from this shell.", valueName: "name[=value]"))
  var env: [String] = []
  @Option(help: ArgumentHelp("The minimum RAM, such as 64g.", valueName: "size")) var ram: String?
  @Option(help: ArgumentHelp("The minimum disk space, such as 256g.", valueName: "size")) var disk: String?
  @Option(help: ArgumentHelp("Prefer machines in or near it, such as EU or FR.", valueName: "region")) var near: String?
  @Flag(name: .shortAndLong, help: "Do not ask before buying.") var yes = false
  @Flag(help: "Only show the machines.") var dryRun = false
  @Flag(name: .shortAndLong, help: "Print the lease's name instead of opening a shell.") var detach = false
  @Flag(help: "Print the lease as one JSON document instead of opening a shell.") var json = false
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption

  func perform() async throws {
    try SSHHosts.requireSSH()
    let hasStarted = try await BackgroundNode(directory: data.directory).ensureRunning(passphrase: passphrase.source)
    let hosts = try SSHHosts(data.directory)
    let client = hosts.client
    let (task, variables) = try task(classes: try await client.call(API.network).gpuClasses)
    let tunnel = detach || json ? nil : try template.flatMap(TemplateTunnel.init)

    let choice = try await RentalChoice(for: task, client, patience: hasStarted ? Self.discoveryTime : .zero)
    Terminal.write(choice.text, to: dryRun ? .output : .error)
    guard !dryRun else { return }
    if !yes {
      guard Terminal.isInteractive, await TerminalQuestion.ask(choice.question) else {
        throw JobError("nothing was rented. To rent without being asked, add --yes.")
      }
    }
    guard var lease = try await client.leases(boughtWith: choice.bid, key: nil).first else {
      throw JobError(
        "the machine was sold to somebody else, or its provider did not answer. Nothing was rented; try again.")
    }
    Terminal.write("You have rented lease \(lease.name). To end it: p2pnode end \(lease.name)", to: .error)
    lease = try await setUp(lease, variables: variables.merging(tunnel?.variables ?? [:]) { $1 }, client)

    guard !detach, !json else { return try show(lease, asJSON: json, lease.name) }
    if let tunnel { try await tunnel.open(to: lease, hosts) }
    lease = try await LeaseEntry.wait(for: lease.id, client, waitsForStart: true)
    Terminal.write("To open another shell: \(SSHHosts.login(by: data.directory)(lease))", to: .error)
    throw hosts.become(sshTo: lease, [])
  }

  /// The rental as a task of one step, so that it is checked and placed like a job.
  private func task(classes: [NetworkDocument.GPUClassDocument]) throws -> (JobTask, [String: String]) {
    let request = try gpu.map { try GPURequest($0, name: "the GPU") }
    var options = try LaunchOptions.parse([])
    options.classes = request?.model
    options.gpus = request.map { "\($0.count)" }
    options.work = duration
    options.step = duration
    options.template = template
    options.image = image
    options.env = env
    options.ram = ram
    options.disk = disk
    options.near = near
    var file = TaskFile(classes: classes)
    file.task.resources[0].hourlyMicros = try maxPrice.map { try LaunchOptions.amount($0, "--max-price") }
    let (task, variables) = try options.task(from: file, environment: ProcessInfo.processInfo.environment)
    guard template != .vllm || variables["MODEL"] != nil else {
      throw JobError("the template vllm needs a model. Name one with --env MODEL=NAME.")
    }
    return (task, variables)
  }

  /// The node gives a lease its keys once it has reached the provider. Only then can the rest be added.
  private func setUp(_ bought: LeaseDocument, variables: [String: String], _ client: NodeClient) async throws
    -> LeaseDocument
  {
    guard template != nil || image != nil || !variables.isEmpty else { return bought }
    var draft = SetupDraft()
    draft.template = template
    draft.image = image
    draft.environment = variables
    return try await client.wait(on: [.leases]) { () -> LeaseDocument? in
      let lease = try await client.call(API.lease, bought.id)
      if let setup = lease.setup {
        return try await client.call(API.setUpLease, lease.id, body: draft.applied(to: setup))
      }
      guard !lease.isOver, lease.byHand != true else {
        throw JobError("lease \(lease.name) cannot be set up. To see why: p2pnode lease \(lease.name)")
      }
      return nil
    }
  }
}
