import Foundation
import NodeAPI
import NodeProcesses

/// One node and its worker with a large ``SimulatedCluster``.
struct ClusterProvider {
  /// What the two processes use while all leases run and are being metered.
  struct Use {
    /// In per cent of a core.
    var load: (node: Double, worker: Double)
    var megabytes: (node: Double, worker: Double)

    var totalLoad: Double { load.node + load.worker }
  }

  static let leasesPerMachine = 4
  static let priceMicros: Int64 = 1000
  private static let gpusPerMachine = 8
  /// The lowest value of the setting `renters`.
  private static let leastRenters = 32

  let node: Subject
  let address: String
  private let worker: ChildProcess

  /// Runs `body` with a provider that has room for so many renters, and offers nothing yet.
  static func run<Value>(
    machines: Int, renters: Int, in laboratory: Laboratory, _ body: (ClusterProvider) async throws -> Value
  ) async throws -> Value {
    let cluster = try await SimulatedCluster(
      path: laboratory.path("api.sock"), machines: machines, gpusPerMachine: gpusPerMachine)
    let worker = try startWorker(in: laboratory)
    defer { worker.send(SIGKILL) }
    let node = try laboratory.subject("provider")
    let settings = "worker: \(laboratory.path("worker.sock"))\nrenters: \(max(renters, Self.leastRenters))\n"
    try node.configure(settings)
    let address = try await node.start()
    let value = try await body(ClusterProvider(node: node, address: address, worker: worker))
    try await cluster.stop()
    return value
  }

  /// Puts each machine on offer once it has passed its trial lease.
  func offerAll() async throws {
    var standing = StandingRequest()
    standing.set = StandingOfferDocument(gpus: "all", price: "0.001")
    _ = try await node.client.call(API.changeStanding, body: standing)
  }

  /// Lets the leases settle for so many seconds, and then watches the two processes for as long.
  func measure(seconds: Int64) async throws -> Use {
    try await Task.sleep(for: .seconds(seconds))
    let processes = [node.identifier, worker.identifier]
    let before = try processes.map { try ProcessUse($0) }
    try await Task.sleep(for: .seconds(seconds))
    let after = try processes.map { try ProcessUse($0) }
    let loads = zip(after, before).map { 100 * ($0.processorSeconds - $1.processorSeconds) / Double(seconds) }
    let megabytes = after.map { Double($0.residentBytes) / 1e6 }
    return Use(load: (loads[0], loads[1]), megabytes: (megabytes[0], megabytes[1]))
  }

  func childProcessesOfWorker() throws -> Int {
    let processes = try FileManager.default.contentsOfDirectory(atPath: "/proc").filter { Int32($0) != nil }
    return processes.count { id in
      let status = (try? String(contentsOfFile: "/proc/\(id)/status", encoding: .utf8)) ?? ""
      return status.contains("\nPPid:\t\(worker.identifier)\n")
    }
  }

  /// The worker's kubectl is a script that only points its socket at the simulated cluster.
  private static func startWorker(in laboratory: Laboratory) throws -> ChildProcess {
    let folder = laboratory.path("bin")
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let script = "#!/bin/sh\nln -s '\(laboratory.path("api.sock"))' \"${2#--unix-socket=}\" && exec sleep infinity\n"
    guard
      FileManager.default.createFile(
        atPath: folder + "/kubectl", contents: Data(script.utf8), attributes: [.posixPermissions: 0o755])
    else { throw NodeBenchmarkError.wrong(what: "\(folder)/kubectl cannot be written") }

    let places = ["--socket", laboratory.path("worker.sock"), "--storage", laboratory.path("worker")]
    return try ChildProcess(
      executable: laboratory.binary,
      arguments: ["worker", "--stop-with-stdin", "--engine", "kubernetes", "--tools-image", "tools"] + places,
      environment: ["PATH": "\(folder):/usr/bin:/bin"],
      output: try ProcessLog(path: laboratory.path("worker.log")).open())
  }
}
