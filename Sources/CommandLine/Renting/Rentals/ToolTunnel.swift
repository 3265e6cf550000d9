import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeFiles

/// Makes a lease's server reachable on the user's computer, for as long as the lease runs.
struct ToolTunnel {
  private let tool: ToolDocument
  private let watch: ToolWatch
  private let folder: TunnelFolder

  init(to tool: ToolDocument, _ watch: ToolWatch) {
    self.tool = tool
    self.watch = watch
    folder = TunnelFolder(of: watch.lease.rental ?? watch.lease.id, ports: tool.ports, in: watch.hosts.directory)
  }

  private var name: String { tool.title ?? "Your tool" }

  /// Waits until the server listens, prints its address, and forwards it. If the tunnel is open, only prints the address.
  func run() async throws {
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
    guard let address = try folder.address() else { throw CommandFailure("the tunnel is being opened already") }
    try Terminal.put(address, to: .output)
  }

  private func forward() async throws {
    let answering = try await waitForAnswer()
    let ports = try TunnelPorts()
    var requests = tool.ports.map { PortForwards.Request(remote: $0, candidates: ports.candidates(for: $0)) }
    if let path = URL(string: tool.path)?.path(), !path.isEmpty { requests[0].entryPath = path }
    try await PortForwards.open(requests, in: folder.path) { forwards in
      for warning in forwards.warnings { Terminal.write(warning, to: .error) }
      let urls = announce(forwards.localPorts, answering: answering).joined(separator: "\n")
      try WholeFile.replace(folder.addressFile, with: urls + "\n")
      try Terminal.put(urls, to: .output)
      let reporter = Task { [watch, name, tool] in try await watch.reportExits(of: name, on: tool.ports) }
      defer { reporter.cancel() }
      let words = ["-N", LastingConnection.requiringTunnels] + forwards.sshArguments
      let status = try await LastingConnection(hosts: watch.hosts, words: words).run(to: watch.lease)
      if status != 0 { throw CommandFailure("the tunnel could not be opened") }
    }
  }

  /// The same for a member, whose client opens the tunnel.
  func run(for remote: MembersComputer) async throws {
    let answering = try await waitForAnswer()
    let ordered = answering + tool.ports.filter { !answering.contains($0) }
    let opened = try await remote.forward(ports: ordered, of: watch.lease, watch.hosts)
    let localPorts = tool.ports.compactMap { ordered.firstIndex(of: $0) }.map { opened[$0] }
    for url in announce(localPorts, answering: answering) { try Terminal.put(url, to: .output) }
    try await watch.reportExits(of: name, on: tool.ports)
  }

  private func waitForAnswer() async throws -> [Int] {
    let lease = watch.lease.name
    let ports = tool.ports.map(String.init).joined(separator: " or ")
    let advice = """
      Waiting for \(tool.title ?? "your tool") to answer on port \(ports). To see its log: p2pnode lease \(lease) log
      Ctrl-C closes the tunnel and keeps the lease. To reopen the tunnel: p2pnode open \(lease)
      """
    Terminal.write(advice, to: .error)
    return try await watch.waitForAnswer(of: name, on: tool.ports)
  }

  /// - Returns: the URLs that answer, which the caller prints next.
  private func announce(_ localPorts: [Int], answering: [Int]) -> [String] {
    let pairs = zip(localPorts, tool.ports).map { (url: url(local: $0, remote: $1), remote: $1) }
    for pair in pairs where !answering.contains(pair.remote) {
      Terminal.write("Port \(pair.remote) does not answer yet. It is forwarded to \(pair.url)", to: .error)
    }
    Terminal.write("\(name) is ready at:", to: .error)
    return pairs.filter { answering.contains($0.remote) }.map(\.url)
  }

  /// The node's web page is on 127.0.0.1. Browsers send a host's cookies to all of its ports, so under that name the
  /// provider's machine would receive the page's session.
  private func url(local: Int, remote: Int) -> String {
    "http://localhost:\(local)\(remote == tool.ports[0] ? tool.path : "")"
  }
}
