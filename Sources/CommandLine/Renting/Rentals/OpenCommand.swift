import ArgumentParser
import CommandSupport
import NodeAPI
import WorkerProtocol

/// `p2pnode open`.
package struct OpenCommand: ReportingCommand, AccessDeclaring {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "open", abstract: "Reach a lease's tool at a local URL.",
    discussion: """
      Forwards the tool's ports until the lease ends or you press Ctrl-C, and reconnects when it has to. If nothing was \
      started, it offers to run the image's own command.

      Example: p2pnode open 52c1
      Example: p2pnode open 52c1 --port 6006
      """)

  @Argument(help: "The lease's name.") var lease: String
  @Option(name: .customLong("port"), help: ArgumentHelp("Forward this port instead of the tool's.", valueName: "port"))
  var ports: [String] = []
  @OptionGroup var data: DataOption

  package init() {}

  package var access: CommandAccess { .member }

  package func perform() async throws {
    try SSHHosts.requireSSH()
    let statedPorts = try LeaseTool.ports(typed: ports)
    if Terminal.isInteractive { try await BackgroundNode(directory: data.directory).ensureRunning() }
    let hosts = try SSHHosts(data.directory)
    let found = try await hosts.client.rental(named: lease).current
    guard statedPorts.isEmpty else {
      let tool = found.tool?.ports == statedPorts ? found.tool : nil
      let watch = ToolWatch(lease: found, hosts: hosts, subject: tool == nil ? .nothing : .laterStart)
      return try await User.rentersComputer.open(ToolTunnel(to: tool ?? ToolDocument(ports: statedPorts), watch))
    }
    guard
      let tunnel = try await ToolFinder(hosts).tunnel(to: found, offersProgram: Terminal.isInteractive, isNew: false)
    else {
      throw CommandFailure(
        "lease \(found.name) runs no tool with a known port. To forward one: p2pnode open \(found.name) --port PORT")
    }
    try await User.rentersComputer.open(tunnel)
  }
}
