import Foundation
import NodeAPI
import NodeProcesses

/// One node and its worker with a large ``SimulatedCluster``, once all leases run and are being metered.
struct ClusterWorkload {
  private static let gpusPerMachine = 8
  private static let leasesPerMachine = 4
  /// Each new lease has a capacity check, and too many at once would time out on a small machine.
  private static let batchSize = 100
  private static let leasesPerRenter = 400

  private let machines: Int
  private let seconds: Int64

  init(_ scale: Scale) {
    machines = scale.clusterMachines
    seconds = scale.clusterSeconds
  }

  func measure(in laboratory: Laboratory, binary: String) async throws -> [Row] {
    let cluster = try await SimulatedCluster(
      path: laboratory.path("api.sock"), machines: machines, gpusPerMachine: Self.gpusPerMachine)
    let worker = try startWorker(binary: binary, in: laboratory)
    defer { worker.send(SIGKILL) }
    let provider = try laboratory.subject("provider")
    let total = machines * Self.leasesPerMachine
    let renters = try stride(from: 0, to: total, by: Self.leasesPerRenter).map {
      try laboratory.subject("renter-\($0)")
    }
    let settings = "worker: \(laboratory.path("worker.sock"))\nrenters: 80\n"
    try Data(settings.utf8).write(to: URL(fileURLWithPath: provider.directory + "/config.yaml"))
    let address = try await provider.start()
    for renter in renters { try await renter.start(peers: [address]) }

    laboratory.tell("running a trial lease on each of \(machines) machines")
    var standing = StandingRequest()
    standing.set = StandingOfferDocument(gpus: "all", price: "0.001")
    _ = try await provider.client.call(API.changeStanding, body: standing)
    for renter in renters {
      try await renter.wait("each machine is on offer", seconds: 1800, every: .seconds(1)) {
        $0.orders >= machines ? () : nil
      }
    }
    for (index, renter) in renters.enumerated() {
      let bought = index * Self.leasesPerRenter
      laboratory.tell("\(bought) of \(total) leases are bought")
      try await buyLeases(min(Self.leasesPerRenter, total - bought), by: renter)
    }

    laboratory.tell("metering for \(2 * seconds) s")
    try await Task.sleep(for: .seconds(seconds))
    let processes = [provider.identifier, worker.identifier]
    let before = try processes.map { try ProcessUse($0) }
    try await Task.sleep(for: .seconds(seconds))
    let after = try processes.map { try ProcessUse($0) }
    let loads = zip(after, before).map { 100 * ($0.processorSeconds - $1.processorSeconds) / Double(seconds) }
    let megabytes = after.map { Double($0.residentBytes) / 1e6 }

    let page = try await ContinuousClock().measure { _ = try await provider.client.call(API.standing) }
    // The provider's list has only the latest thousand.
    var signed = 0
    for renter in renters {
      signed += try await renter.client.leases().count { $0.state == .ready && $0.reading?.pauseReason == nil }
    }
    let children = try Self.childCount(of: worker.identifier)
    try await cluster.stop()
    return [
      Row("cluster/processor", loads[0] + loads[1], "% of core"),
      Row("cluster/processor/worker", loads[1], "% of core"),
      Row("cluster/resident", megabytes[0] + megabytes[1], "MB"),
      Row("cluster/resident/worker", megabytes[1], "MB"),
      Row("cluster/leases-behind", Double(total - signed), "count"),
      Row("cluster/child-processes", Double(children), "count"),
      Row("cluster/owner-page", page.seconds * 1000, "ms"),
    ]
  }

  /// The worker's kubectl is a script that only points its socket at the simulated cluster.
  private func startWorker(binary: String, in laboratory: Laboratory) throws -> ChildProcess {
    let folder = laboratory.path("bin")
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let script = "#!/bin/sh\nln -s '\(laboratory.path("api.sock"))' \"${2#--unix-socket=}\" && exec sleep infinity\n"
    guard
      FileManager.default.createFile(
        atPath: folder + "/kubectl", contents: Data(script.utf8), attributes: [.posixPermissions: 0o755])
    else { throw NodeBenchmarkError.wrong(what: "\(folder)/kubectl cannot be written") }

    let places = ["--socket", laboratory.path("worker.sock"), "--storage", laboratory.path("worker")]
    return try ChildProcess(
      executable: binary,
      arguments: ["worker", "--stop-with-stdin", "--engine", "kubernetes", "--tools-image", "tools"] + places,
      environment: ["PATH": "\(folder):/usr/bin:/bin"],
      output: try ProcessLog(path: laboratory.path("worker.log")).open())
  }

  private func buyLeases(_ total: Int, by renter: Subject) async throws {
    var bid = OrderRequest(side: .bid, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: 1000)
    bid.durationMs = 2 * 3_600_000
    bid.withinMs = 3 * 3_600_000
    for bought in stride(from: 0, to: total, by: Self.batchSize) {
      let count = min(bought + Self.batchSize, total)
      try await renter.place(bid, times: count - bought)
      try await renter.poll("the leases are ready", every: .seconds(1)) {
        try await renter.client.leases().count { $0.state == .ready } == count ? () : nil
      }
    }
  }

  private static func childCount(of process: Int32) throws -> Int {
    let processes = try FileManager.default.contentsOfDirectory(atPath: "/proc").filter { Int32($0) != nil }
    return processes.count { id in
      let status = (try? String(contentsOfFile: "/proc/\(id)/status", encoding: .utf8)) ?? ""
      return status.contains("\nPPid:\t\(process)\n")
    }
  }
}
