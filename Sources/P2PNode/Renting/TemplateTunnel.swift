import Foundation
import Market
import NodeAPI
import NodeCrypto

/// Makes the server of a template reachable on this computer.
struct TemplateTunnel {
  /// The variable from which JupyterLab takes its token.
  private static let tokenVariable = "JUPYTER_TOKEN"

  private let template: LeaseTemplate
  private let ports: TunnelPorts
  private let remotePort: Int
  private let localPort: Int
  private let token = Hex.encode(Sodium.randomBytes(count: 24))

  /// Nil for a template without a server.
  init?(_ template: LeaseTemplate) throws {
    guard let port = template.port else { return nil }
    ports = try TunnelPorts()
    let candidates = ports.candidates(for: port)
    guard let free = candidates.first(where: LocalPort.isFree) else {
      throw JobError("no port from \(candidates.lowerBound) to \(candidates.upperBound) is free on this computer")
    }
    self.template = template
    remotePort = port
    localPort = free
  }

  /// What the server needs besides the user's variables.
  var variables: [String: String] { template == .jupyter ? [Self.tokenVariable: token] : [:] }

  /// The node's web page is on 127.0.0.1. Browsers send a host's cookies to all of its ports, so under that name the
  /// provider's machine would receive the page's session.
  private var url: String {
    "http://localhost:\(localPort)" + (template == .jupyter ? "/lab?token=\(token)" : "/v1")
  }

  /// Waits until the server listens, prints its address, and becomes the `ssh` that forwards it.
  func open(to lease: LeaseDocument, _ hosts: SSHHosts) async throws -> Never {
    let forward = ports.sshArgument(local: localPort, remote: remotePort)
    // This comes before the wait, so that a user who interrupts a long download still has the address and its token.
    let advice = """
      Ctrl-C closes the tunnel and keeps the lease. To reopen the tunnel, run the command and open the address:
        p2pnode ssh \(lease.name) -N \(forward)
        \(url)
      Waiting for \(template.rawValue) to start. To see its log: p2pnode lease \(lease.name) log
      """
    Terminal.write(advice, to: .error)
    try await waitForServer(on: lease, hosts)
    Terminal.write("\(template.rawValue) is ready at:", to: .error)
    // ssh runs this command once it listens.
    let announcement = ["-oPermitLocalCommand=yes", "-oLocalCommand=echo \(url.shellWord)"]
    throw hosts.become(sshTo: lease, ["-N", "-oExitOnForwardFailure=yes", forward] + announcement)
  }

  /// The container restarts with the template's image, so a connection that fails is tried again.
  private func waitForServer(on lease: LeaseDocument, _ hosts: SSHHosts) async throws {
    let client = hosts.client
    while true {
      let current = try await LeaseEntry.wait(for: lease.id, client, waitsForStart: true)
      let probe = ["ssh"] + hosts.arguments + ["-W", "127.0.0.1:\(remotePort)", lease.host]
      if (try? await BackgroundProgram.run(probe, within: .seconds(60))) != nil { return }
      let log = try await client.text(API.leaseLog, lease.id)
      guard !current.isOver, !log.contains("[the start command has ended") else {
        let state = current.isOver ? "the lease is over" : "you still have the lease"
        throw JobError(
          "\(template.rawValue) failed to start, and \(state). To see why: p2pnode lease \(lease.name) log")
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
