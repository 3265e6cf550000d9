import ArgumentParser
import CommandSupport
import NodeAPI
import NodeClient
import NodeFiles
import TaskFiles
import WorkerProtocol

/// The client runs `ssh` itself, through the node's WebSocket.
extension MembersComputer: RentersComputer {
  /// Where a lease's container has the keys that its ssh server lets in.
  private static let keysFile: String = StartCommand.folder + "/keys"
  private static let keyAttempts: Int = 60

  func upload(_ file: inout TaskFile, variables: [String: String], to directory: DataDirectory) throws -> Upload? {
    try file.refuseCredentials(of: "a task that is launched through a team's node")
    return try Upload(&file.task.mounts, variables: variables, from: self, in: directory)
  }

  func logIn(to lease: LeaseDocument, _ words: [String], advice: String?, _ hosts: SSHHosts) async throws -> Never {
    try await admitKey(to: lease, hosts)
    var request = ClientRequest(.shell, [lease.host])
    request.script = LastingShell(greeting: try await hosts.greeting(for: lease, advice)).script
    try ask(request)
    await hosts.remindThatLeaseContinues(lease, advice: advice)
    throw ExitCode.success
  }

  func open(_ tunnel: ToolTunnel) async throws { try await tunnel.run(for: self) }

  /// - Returns: the client's local port for each.
  func forward(ports: [Int], of lease: LeaseDocument, _ hosts: SSHHosts) async throws -> [Int] {
    try await admitKey(to: lease, hosts)
    var request = ClientRequest(.tunnel, [lease.host])
    request.ports = ports
    let localPorts = (try ask(request) ?? "").split(separator: ",").compactMap { Int($0) }
    guard localPorts.count == ports.count else {
      throw CommandFailure("the client has not opened the tunnel; upgrade it")
    }
    return localPorts
  }

  /// A lease knows only the computers that had used its token when it was bought.
  private func admitKey(to lease: LeaseDocument, _ hosts: SSHHosts) async throws {
    guard let key = member.request.sshKey.flatMap(SSHPublicKey.init)?.key, var setup = lease.setup,
      !setup.keys.contains(where: { SSHPublicKey($0)?.key == key })
    else { return }
    Terminal.write("Adding this computer's key to lease \(lease.name).", to: .error)
    setup.keys.append(key)
    _ = try await hosts.client.call(API.setUpLease, lease.id, body: setup)
    for _ in 0..<Self.keyAttempts {
      let keys = try? await hosts.output(of: [lease.host, "cat", Self.keysFile])
      if String(decoding: keys ?? [], as: UTF8.self).contains(key) { return }
      try await Task.sleep(for: .milliseconds(500))
    }
    throw CommandFailure("the machine of lease \(lease.name) has not taken your key yet; try again")
  }
}
