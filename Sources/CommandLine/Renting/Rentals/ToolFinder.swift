import CommandSupport
import Foundation
import NodeAPI
import NodeClient
import WorkerProtocol

/// Finds the server that a lease runs, or that its image would run.
struct ToolFinder {
  private let hosts: SSHHosts

  init(_ hosts: SSHHosts) { self.hosts = hosts }

  /// - Parameters:
  ///   - offersProgram: whether to ask about running the image's own command, if nothing was started.
  ///   - isNew: whether the lease has had no other start command.
  /// - Returns: nil if no port is known.
  func tunnel(to lease: LeaseDocument, offersProgram: Bool, isNew: Bool) async throws -> ToolTunnel? {
    let watch = ToolWatch(lease: lease, hosts: hosts, subject: isNew ? .firstStart : .laterStart)
    if let tool = lease.tool { return ToolTunnel(to: tool, watch) }
    guard let setup = lease.setup, !setup.isForJob else { return nil }
    if setup.command == ImageProgram.startCommand {
      guard let ports = try await program(of: lease)?.ports, !ports.isEmpty else {
        let advice = "To see what has started: p2pnode lease \(lease.name) log"
        Terminal.write("The image exposes no port, or this provider does not pass it on. \(advice)", to: .error)
        return nil
      }
      return ToolTunnel(to: ToolDocument(ports: ports), watch)
    }
    guard offersProgram, setup.command == nil, setup.image != nil, let started = try await offerProgram(of: lease)
    else {
      return nil
    }
    guard let tool = started.tool else {
      Terminal.write("The image exposes no port. To see its output: p2pnode lease \(lease.name) log", to: .error)
      return nil
    }
    return ToolTunnel(to: tool, ToolWatch(lease: started, hosts: hosts, subject: .laterStart))
  }

  /// - Returns: the lease with its new start command; nil if nothing was started.
  private func offerProgram(of lease: LeaseDocument) async throws -> LeaseDocument? {
    let advice = "To start a command: p2pnode lease \(lease.name) command 'COMMAND' port PORT"
    guard let program = try await program(of: lease) else {
      Terminal.write(
        "Nothing was started, and this provider does not pass on the image's command. \(advice)", to: .error)
      return nil
    }
    guard program.isTool else { return nil }
    let ports = program.ports.map(String.init).joined(separator: ", ")
    Terminal.write(TerminalText.clean("The image's own command is: \(program.commandLine.prefix(500))"), to: .error)
    let question = ports.isEmpty ? "Run it?" : "Run it, and open port \(ports)?"
    guard let answer = await TerminalQuestion.line("\(question) [Y/n]"),
      answer.allSatisfy(\.isWhitespace) || TerminalQuestion.isYes(answer)
    else { return nil }

    let current = try await hosts.client.leaseWithMachine(of: lease.id)
    var setup = current.setup ?? LeaseSetupDocument()
    setup.command = program.commandLine
    if !program.ports.isEmpty { setup.tool = LeaseTool(ports: program.ports) }
    return try await hosts.client.call(API.setUpLease, current.id, body: setup)
  }

  /// Nil in a cluster.
  private func program(of lease: LeaseDocument) async throws -> ImageProgram? {
    let ready = try await LeaseEntry.wait(for: lease.id, hosts.client, waitsForStart: true)
    let file = "\(StartCommand.folder)/\(ImageProgram.descriptionFile)"
    let script = #"[ ! -f \#(file) ] || { read -r line < \#(file); printf '\n%s' "$line"; }"#
    let output = try await hosts.output(of: [ready.host, script])
    return output.split(separator: UInt8(ascii: "\n")).last.flatMap { try? WorkerJSON.decode(from: $0) }
  }
}
