import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import WorkerProtocol

/// The same `ssh` between two homes behind routers.
extension StreamsSection {
  /// A fast home's upload. Without a limit, the copy would measure the processor as `streams/copy` does.
  private static let lineMegabitsPerSecond = 300

  func measurePunching(_ provider: Subject, _ renter: Subject, _ worker: WorkerProcess, in laboratory: Laboratory)
    async throws -> [Row]
  {
    guard NATLab.obstacle == nil else { return [] }
    let lab = try NATLab(servers: 1, homes: 2)
    defer {
      lab.remove()
      for node in [provider, renter] { node.place = nil }
    }
    try lab.limitUpload(ofHome: 1, toMegabitsPerSecond: Self.lineMegabitsPerSecond)
    let server = try laboratory.subject("server")
    server.place = (lab, .server(0))
    let address = try await server.start()
    for (index, node) in [provider, renter].enumerated() {
      try await node.stop()
      node.place = (lab, .home(index))
      try await node.start(peers: [address])
    }

    let lease = try await trade(provider, renter)
    let copy = try await measureCopy(to: lease.hex, of: renter, worker, in: lab)
    try lab.setRouter(0, to: .randomising)
    let firstShell = try await measureFirstShell(in: lease.hex, of: renter, server: address)
    _ = try await provider.client.call(API.endLease, lease, body: LeaseNote(note: nil))
    try await waitForEnd(of: lease, provider, worker)
    try await server.stop()
    return [copy, firstShell]
  }

  /// The floor is plain `ssh` to the same server, through a port that the provider's router forwards.
  private func measureCopy(to lease: String, of renter: Subject, _ worker: WorkerProcess, in lab: NATLab) async throws
    -> Row
  {
    try await renter.poll("the path is direct", seconds: 60, every: .milliseconds(50)) {
      let document = try await renter.client.call(API.lease, lease)
      return document.state == .ready && document.path?.kind == .direct ? () : nil
    }
    let container = try await worker.containerProcesses(".State.Pid", of: lease).first ?? 0
    try lab.forward(port: WorkerStream.sshPort, ofRouter: 0, toProcess: container)
    var punched = Times()
    var forwarded = Times()
    for _ in 1...options.runs {
      try time([options.nodeProgram, "ssh", "--data", renter.directory, lease], into: &punched)
      try time(lab.commandLine(on: .home(1), plainSSH(of: renter, to: lab.address(of: .home(0)))), into: &forwarded)
    }
    let ratio = forwarded.copy.minimum / punched.copy.minimum
    return Row("\(name)/punched", ratio, "of plain", floor: 1, goal: .atLeast(0.9))
  }

  /// The first shell after a restart, during a trial that fails. The floor is the next shell through the same relay.
  private func measureFirstShell(in lease: String, of renter: Subject, server: String) async throws -> Row {
    func millisecondsToShell() throws -> Double {
      let start = Stopwatch.now()
      try SSHSession([options.nodeProgram, "ssh", "--data", renter.directory, lease, "echo"]).readByte()
      return Double(Stopwatch.now() - start) / 1e6
    }
    var first = Series()
    var later = Series()
    for _ in 1...options.runs {
      try await renter.stop()
      try await renter.start(peers: [server])
      try await renter.wait("it has a peer") { $0.peers > 0 ? () : nil }
      first.append(try millisecondsToShell())
      later.append(try millisecondsToShell())
    }
    return Row("\(name)/first-shell", first, "ms", floor: later, goal: .atMost(1.5))
  }
}
