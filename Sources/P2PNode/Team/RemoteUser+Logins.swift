import Foundation
import NodeAPI
import NodeClient
import Programs
import WorkerProtocol

/// The client runs `ssh` itself, through the node's WebSocket.
extension RemoteUser {
  /// Where a lease's container has the keys that its ssh server lets in.
  private static let keysFile: String = StartCommand.folder + "/keys"
  private static let keyAttempts: Int = 60

  func logIn(to lease: LeaseDocument, _ hosts: SSHHosts, shell: LastingShell) async throws {
    try await admitKey(to: lease, hosts)
    var request = ClientRequest(.shell, [lease.host])
    request.script = shell.script
    try ask(request)
  }

  /// - Returns: the client's local port for each; nil if it forwards only the first, and only after this command.
  func forward(ports: [Int], of lease: LeaseDocument, _ hosts: SSHHosts) async throws -> [Int]? {
    try await admitKey(to: lease, hosts)
    var request = ClientRequest(.tunnel, [lease.host])
    request.port = ports.first
    request.ports = ports
    guard let answer = try ask(request) else { return nil }
    let localPorts = answer.split(separator: ",").compactMap { Int($0) }
    guard localPorts.count == ports.count else { throw JobError("the client has not opened the tunnel") }
    return localPorts
  }

  /// A lease knows only the computers that had used its token when it was bought.
  private func admitKey(to lease: LeaseDocument, _ hosts: SSHHosts) async throws {
    guard let key = session.request.sshKey.flatMap(SSHPublicKey.init)?.key, var setup = lease.setup,
      !setup.keys.contains(where: { SSHPublicKey($0)?.key == key })
    else { return }
    Terminal.write("Adding this computer's key to lease \(lease.name).", to: .error)
    setup.keys.append(key)
    _ = try await hosts.client.call(API.setUpLease, lease.id, body: setup)
    let probe = ["ssh"] + hosts.arguments + [lease.host, "cat", Self.keysFile]
    for _ in 0..<Self.keyAttempts {
      let keys = try? await BackgroundProgram.run(probe, within: .seconds(60))
      if String(decoding: keys ?? [], as: UTF8.self).contains(key) { return }
      try await Task.sleep(for: .milliseconds(500))
    }
    throw JobError("the machine of lease \(lease.name) has not taken your key yet; try again")
  }
}
