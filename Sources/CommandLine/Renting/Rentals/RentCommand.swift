import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeClient
import NodeFiles
import Programs

/// `p2pnode rent`: from the name of a GPU to a shell.
package struct RentCommand: ReportingCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "rent", abstract: "Rent a machine with GPUs, and open a shell or a tool on it.",
    usage: "p2pnode rent [<options>] [GPU] [-- COMMAND …]",
    discussion: """
      Starts your node in the background if it is not running, shows the best machines with their prices, and asks \
      before it buys. Leaving the shell does not end the lease.

      For a private image, add --env REGISTRY_USERNAME=NAME --env REGISTRY_PASSWORD. The provider can read both.

      Example: p2pnode rent 4090 --for 2h --workspace thesis
      Example: p2pnode rent 4090 --at-most 20 --wait 6h
      Example: p2pnode rent H100:8 --for 30m --template jupyter
      Example: p2pnode rent 4090 --image example.org/app --port 7860 -- python app.py
      """)

  @OptionGroup var options: RentalOptions
  @Flag(name: .shortAndLong, help: "Buy the best plan without asking, also a replacement. See --max-price.") var yes =
    false
  @Flag(help: "With --yes, also accept a machine that is free only later.") var later: Bool = false
  @Option(help: ArgumentHelp("If no such machine is free, wait up to this long for one.", valueName: "span"))
  var wait: String?
  @Flag(help: "Only show the machines.") var dryRun = false
  @Flag(name: .shortAndLong, help: "Print the lease's name instead of opening a shell.") var detach = false
  @Flag(help: "Print the lease, or the plans of a dry run, as one JSON document. Open no shell.") package var json =
    false
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption

  package init() {}

  package var access: CommandAccess { .member }

  package func perform() async throws {
    try SSHHosts.requireSSH()
    let waitMs = try LaunchOptions.span(wait, "--wait")
    guard !later || (wait == nil && options.atMost == nil) else {
      throw CommandFailure("--later books a machine, whereas --wait and --at-most take only one that is free")
    }
    let workspace = try options.workspace.map(folder(ofWorkspace:))
    let hasStarted = try await BackgroundNode(directory: data.directory).ensureRunning(passphrase: passphrase.source)
    let hosts = try SSHHosts(data.directory)
    let client = hosts.client
    let network = try await client.call(API.network)
    // The parser does not tell the words before `--` from those after it.
    let terminatedCount = User.computer.words.drop { $0 != "--" }.dropFirst().count
    var request = try options.request(
      classes: network.gpuClasses, resuming: workspace?.document.request, terminatedCount: terminatedCount)
    if (yes && !later) || waitMs != nil { request.startsNow = true }

    var dialog = RentalDialog(request: request, client: client, network: network, isConfirmed: yes, waitMs: waitMs)
    let plans = try await dialog.plans(timeout: hasStarted ? BackgroundNode.discoveryTime : .zero)
    guard !dryRun else { return try show(plans, asJSON: json, dialog.text(of: plans)) }
    let lease = try await rent(from: plans, &dialog)
    if let workspace { try await waitUntilRestored(workspace, on: lease) }
    guard !detach, !json else { return try show(lease, asJSON: json, lease.name) }
    let offersProgram = options.image != nil && Terminal.isInteractive
    let tunnel = try await ToolFinder(hosts).tunnel(to: lease, offersProgram: offersProgram, isNew: true)
    if let tunnel { return try await User.rentersComputer.open(tunnel) }
    try await User.rentersComputer.logIn(to: lease, [], advice: advice(for: lease), hosts)
  }

  /// If the command waits for the machine, it replaces one that is not delivered.
  private func rent(from plans: PurchasePlans, _ dialog: inout RentalDialog) async throws -> LeaseDocument {
    var rental = try await dialog.rent(from: plans)
    while true {
      Terminal.write("You have rented lease \(rental.lease.name). \(advice(for: rental.lease))", to: .error)
      guard options.workspace != nil || !(detach || json) else { return rental.lease }
      if let ready = try await dialog.waitForDelivery(of: rental) { return ready }
      rental = try await dialog.replace(rental)
    }
  }

  private func advice(for lease: LeaseDocument) -> String {
    let saving = options.workspace.map { "To save and stop: \(data.directory.typed("workspace \($0) stop"))" }
    return saving ?? data.directory.endingAdvice(for: lease.name)
  }

  private func folder(ofWorkspace name: String) throws -> WorkspaceFolder {
    guard InheritedToken.secret == nil else { throw CommandFailure("an API token cannot use a workspace") }
    guard WorkspaceDocument.isName(name) else {
      throw CommandFailure("--workspace", is: name, allowed: WorkspaceFolder.allowedNames)
    }
    guard Program.find("rsync") != nil else {
      throw CommandFailure("a workspace needs rsync; get it with: apt install rsync")
    }
    return WorkspaceFolder(name, in: data.directory)
  }

  private func waitUntilRestored(_ folder: WorkspaceFolder, on lease: LeaseDocument) async throws {
    var reported: String?
    let workspace = try await WorkspaceProgress.follow(folder) { workspace in
      guard workspace.lease == lease.id else { return true }
      if let problem = workspace.problem, problem != reported {
        let warning = TerminalText.clean("warning: \(problem). Trying again; Ctrl-C keeps the lease.")
        // The progress has not ended its line.
        Terminal.write("\n" + warning, to: .error)
      }
      reported = workspace.problem
      return ![.waiting, .restoring].contains(workspace.state)
    }
    guard workspace.lease == lease.id, workspace.state != .stopped else {
      throw CommandFailure(
        "workspace \(folder.name) was not restored on lease \(lease.name). Its saved files are unchanged.")
    }
    if let warning = workspace.warning { Terminal.write(TerminalText.clean("warning: \(warning)"), to: .error) }
  }
}
