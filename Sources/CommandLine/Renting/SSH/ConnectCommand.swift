import ArgumentParser
import CommandSupport
import Foundation
import NodeAPI
import NodeClient
import NodeCrypto
import Programs

/// `p2pnode connect`: what `ssh` runs to reach a lease (its option `ProxyCommand`).
package struct ConnectCommand: AsyncParsableCommand, AccessDeclaring {
  package static let configuration = CommandConfiguration(
    commandName: "connect", abstract: "Connect to a lease's SSH server (for ProxyCommand).")

  /// With this a workspace's keeper gets in before the files are there.
  static let keeperFlag = "--as-keeper"

  @Argument(help: ArgumentHelp("The name of a lease or a workspace, or its SSH host name.", valueName: "lease"))
  var lease: String

  @OptionGroup var data: DataOption
  @Flag(help: .private) var asKeeper = false

  package init() {}

  package var access: CommandAccess { .token }

  package func run() async throws {
    do {
      try refuseInheritedForwarding()
      // The socket for streams knows no tokens.
      if data.client.token != nil { _ = try await data.client.leaseWithMachine(of: lease) }
      let workspace = asKeeper ? nil : try await WorkspaceLogin(to: lease, in: data.directory)
      try await workspace?.waitForFiles()
      let troubleWarnings = workspace?.warnAboutTrouble()
      defer { troubleWarnings?.cancel() }
      let warnings = try warnBeforeEnd()
      defer { warnings?.cancel() }
      var socket = try await openStream()
      // The node may have heard of lost files only through this connection. An ssh server does not wait for a restore.
      if let emptied = try await workspace?.afterNewLoss() {
        close(socket)
        try await emptied.waitForFiles()
        socket = try await openStream()
      }
      try await onOwnThread { [socket] in LeaseStream.copy(through: socket, input: 0, output: 1) }
    } catch {
      throw Terminal.report("\(error)")
    }
  }

  /// Updates hosts that an earlier version wrote. The calling `ssh` has read them already, so it gets no connection if they
  /// let it forward the user's agent or display.
  private func refuseInheritedForwarding() throws {
    let files = SSHUserFiles(home: UserHome.path)
    guard files.hostsAllowForwarding else { return }
    let host = LeaseDocument.hostPrefix + LeaseDocument.digits(of: lease)
    let settings = (try? Program.run("ssh", ["-G", "-F", files.configuration, host]))?.split(separator: "\n") ?? []
    guard !SSHHosts.noForwarding.allSatisfy({ settings.contains("\($0.name.lowercased()) \($0.value)") }) else {
      // Nothing is forwarded today, so a file that cannot be written is no reason to refuse.
      try? files.disableForwarding()
      return
    }
    try files.disableForwarding()
    throw CommandFailure(
      "your ssh configuration would have forwarded your agent or display to the provider. "
        + "\(files.hosts) now turns that off for leases; run the command again")
  }

  /// Every `ssh` to a lease runs this command, which shares its terminal.
  private func warnBeforeEnd() throws -> Task<Void, Never>? {
    guard isatty(STDERR_FILENO) == 1 else { return nil }
    let id = LeaseDocument.digits(of: lease)
    let hosts = try SSHHosts(data.directory)
    return Task {
      // Otherwise a copy would break without a reason.
      if let path = try? await hosts.client.leaseWithMachine(of: id).path, path.carriesShells,
        let problem = path.problem
      {
        Terminal.write("warning: \(TerminalText.clean(problem))\r", to: .error)
      }
      var warning = EndWarning(command: hosts.directory.typed)
      await warning.watch(id, hosts.client)
    }
  }

  private func openStream() async throws -> Int32 {
    let client = data.client
    var id = LeaseDocument.digits(of: lease)
    // The socket for streams knows no workspaces.
    if IdentifierPrefix(id.lowercased()) == nil { id = try await client.leaseWithMachine(of: lease).id.hex }
    var hasWaited = false
    while true {
      do {
        return try await onOwnThread { [id] in
          try LeaseStream.open(lease: id, dataDirectory: client.dataDirectory, service: .ssh, isBackground: asKeeper)
        }
      } catch {
        guard case NodeClientError.noStream = error else { throw error }
        // A lease that has just become ready may still have to download its image.
        if hasWaited, (try? await client.leaseWithMachine(of: id))?.download == nil { throw error }
      }
      // It may not be ready yet, which the node's API explains. Or it is an extension, and an earlier lease has the machine.
      id = try await LeaseEntry.wait(for: lease, client).id.hex
      hasWaited = true
    }
  }
}
