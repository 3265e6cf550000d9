import ArgumentParser
import Files
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles
import Programs

/// Makes the server of a lease's template reachable on this computer, for as long as the lease runs.
struct TemplateTunnel {
  /// How long a container may take to restart with a new start command.
  private static let restartTime = Duration.seconds(30)

  private let lease: LeaseDocument
  private let hosts: SSHHosts
  private let template: LeaseTemplate
  private let remotePort: Int
  private let folder: TunnelFolder

  /// - Parameter lease: it has its setup.
  init(to lease: LeaseDocument, _ hosts: SSHHosts) throws {
    guard let template = lease.setup.flatMap(LeaseTemplate.init(of:)), let port = template.port else {
      throw JobError(
        "lease \(lease.name) runs no template with a server. To forward a port: p2pnode ssh \(lease.name) -N -L "
          + "PORT:localhost:PORT")
    }
    self.lease = lease
    self.hosts = hosts
    self.template = template
    remotePort = port
    folder = TunnelFolder(of: lease.rental ?? lease.id, in: hosts.directory)
  }

  /// Waits until the server listens, prints its address, and forwards it. If the tunnel is open, only prints the address.
  func run() async throws {
    if let remote = RemoteUser.current {
      try await waitForServer()
      Terminal.write("\(template.rawValue) is ready at:", to: .error)
      try Terminal.put(url(onPort: remotePort), to: .output)
      return try await remote.forward(port: remotePort, of: lease, hosts)
    }
    let wasAlone = try await folder.process.runIfAlone {
      try WholeFile.remove(folder.addressFile)
      try WholeFile.remove(folder.problemFile)
      do {
        try await forward()
      } catch {
        // The page shows this when it has started the tunnel.
        if access(folder.addressFile, F_OK) != 0 { try WholeFile.replace(folder.problemFile, with: "\(error)") }
        throw error
      }
    }
    guard !wasAlone else { return }
    guard let address = try folder.address() else { throw JobError("the tunnel is being opened already") }
    try Terminal.put(address, to: .output)
  }

  private func forward() async throws {
    try await waitForServer()
    let ports = try TunnelPorts()
    let candidates = ports.candidates(for: remotePort)
    guard let localPort = candidates.first(where: LocalPort.isFree) else {
      throw JobError("no port from \(candidates.lowerBound) to \(candidates.upperBound) is free on this computer")
    }
    Terminal.write("\(template.rawValue) is ready at:", to: .error)
    let words = ["-N", "-oExitOnForwardFailure=yes", ports.sshArgument(local: localPort, remote: remotePort)]
    let announcement = "echo \(url(onPort: localPort).shellWord) | tee \(folder.addressFile.shellWord)"
    let status = try await LastingConnection(hosts, words: words, whenFirstOpen: announcement).run(to: lease)
    if status != 0 { throw JobError("the tunnel could not be opened") }
  }

  /// The node's web page is on 127.0.0.1. Browsers send a host's cookies to all of its ports, so under that name the
  /// provider's machine would receive the page's session.
  private func url(onPort port: Int) -> String {
    guard template == .jupyter else { return "http://localhost:\(port)/v1" }
    let token = lease.setup?.environment?[LeaseTemplate.jupyterTokenVariable]
    let query = token?.addingPercentEncoding(withAllowedCharacters: .alphanumerics).map { "?token=\($0)" }
    return "http://localhost:\(port)/lab\(query ?? "")"
  }

  /// The container may be restarting with the template's image, so a connection that fails is tried again.
  private func waitForServer() async throws {
    let advice = """
      Waiting for \(template.rawValue) to start. To see its log: p2pnode lease \(lease.name) log
      Ctrl-C closes the tunnel and keeps the lease. To reopen the tunnel: p2pnode open \(lease.name)
      """
    Terminal.write(advice, to: .error)
    let client = hosts.client
    var formerLog: (text: String, since: ContinuousClock.Instant)?
    while true {
      let current = try await LeaseEntry.wait(for: lease.id, client, waitsForStart: true)
      let probe = ["ssh"] + hosts.arguments + ["-W", "127.0.0.1:\(remotePort)", lease.host]
      if (try? await BackgroundProgram.run(probe, within: .seconds(60))) != nil { return }
      let log = try await client.text(API.leaseLog, current.id)
      // The log may still end with the start command that the container had before.
      let former = formerLog ?? (log, .now)
      formerLog = former
      let isCurrent = log != former.text || former.since.duration(to: .now) > Self.restartTime
      let hasEnded = log.split(whereSeparator: \.isNewline).last?.contains("[the start command has ended") == true
      guard !current.isOver else {
        let words = DocumentText(network: try await client.call(API.network), now: CommandInterpreter.systemClock())
        throw JobError(EndWarning.afterEnd(of: try await client.rental(named: current.id), words))
      }
      guard !(hasEnded && isCurrent) else {
        throw JobError(
          "\(template.rawValue) failed to start, and you still have the lease. To see why: p2pnode lease \(lease.name) log"
        )
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}

/// `p2pnode open`.
struct OpenCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
    commandName: "open", abstract: "Reach a lease's JupyterLab or vLLM server at a local URL.",
    discussion: """
      Forwards the server's port until the lease ends or you press Ctrl-C, and reconnects when it has to.

      Example: p2pnode open 52c1
      """)

  @Argument(help: "The lease's name.") var lease: String
  @OptionGroup var data: DataOption

  func perform() async throws {
    try SSHHosts.requireSSH()
    if Terminal.isInteractive { try await BackgroundNode(directory: data.directory).ensureRunning() }
    let hosts = try SSHHosts(data.directory)
    let found = try await hosts.client.rental(named: lease).current
    try await TemplateTunnel(to: found, hosts).run()
  }
}
