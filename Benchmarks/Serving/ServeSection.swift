import Foundation
import NodeAPI
import NodeProcesses

/// What a service's proxy adds to streamed answers. The floor is HAProxy in front of the same replicas' tunnels.
struct ServeSection: Section {
  let name = "serve"
  let options: Options

  private static let replicaCount = 2
  private static let streamCounts = [1, 50, 300]
  private static let shortAnswerMiB = 8
  private static let script = URL(fileURLWithPath: #filePath + "/../token_streams.py").standardized.path

  /// The medians of one proxy in each run, in microseconds.
  private struct Times {
    var firstToken = Series()
    var tokenDelay = Series()
  }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    try await measureWithWorker(gpus: Self.replicaCount, options, progress: progress) { worker, laboratory in
      let provider = try laboratory.subject("provider")
      let renter = try laboratory.subject("renter")
      try provider.configure("worker: \(worker.socket)")
      try await renter.start(peers: [try await provider.start()])

      let port = try LoopbackPort.findFree().port
      let rows: Result<[Row], any Error>
      do {
        try await startService(on: Int(port), of: renter, at: provider, in: laboratory.path("project"))
        rows = .success(try await measure(serviceOn: Int(port), of: renter, in: laboratory))
      } catch {
        rows = .failure(error)
      }
      // Its processes would outlive the nodes.
      let stop = [options.nodeProgram, "service", "--data", renter.directory, "default", "stop"]
      _ = try? await ChildProcess.run(stop, within: .seconds(120))
      return try rows.get()
    }
  }

  private func startService(on port: Int, of renter: Subject, at provider: Subject, in folder: String) async throws {
    var order = StreamsSection.order(.offer, hours: 4)
    order.gpus = Int64(Self.replicaCount)
    let offer = try await provider.client.place(order)
    _ = try await renter.poll("the offer is known", seconds: 60, every: .milliseconds(10)) {
      try? await renter.client.call(API.order, offer.id)
    }
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try FileManager.default.copyItem(atPath: Self.script, toPath: folder + "/server.py")
    let program = URL(fileURLWithPath: options.nodeProgram).path
    let serve = [program, "serve", "--data", renter.directory, "--yes", "--at-most", "1000/day", "--listen", "\(port)"]
    let task = ["--replicas", "\(Self.replicaCount)", "--port", "8080", "--", "python", "server.py", "serve", "8080"]
    try await ChildProcess.run(["--chdir", folder] + serve + task, within: .seconds(180))
  }

  private func measure(serviceOn port: Int, of renter: Subject, in laboratory: Laboratory) async throws -> [Row] {
    // This comes first, because many streams at once raise the peak too.
    let memory = try await measureMemory(ofServiceOn: port, of: renter)
    let replicas = try await renter.client.call(API.services).services.flatMap(\.readyReplicas)
    let sockets = replicas.map { "\(renter.directory)/jobs/\($0.job)/server.sock" }
    let reference = try await HAProxy(before: sockets, in: laboratory)
    defer { reference.stop() }

    var rows: [Row] = []
    for count in Self.streamCounts {
      var own = Times()
      var floor = Times()
      for run in 1...options.runs {
        laboratory.tell("\(count) at once, run \(run) of \(options.runs)")
        try await time(streams: count, on: port, into: &own)
        try await time(streams: count, on: reference.port, into: &floor)
      }
      rows += [
        Row("\(name)/first-token/\(count)", own.firstToken, "us", floor: floor.firstToken, goal: .atMost(1.2)),
        Row("\(name)/token/\(count)", own.tokenDelay, "us", floor: floor.tokenDelay, goal: .atMost(1.2)),
      ]
    }
    return rows + [memory]
  }

  private func time(streams count: Int, on port: Int, into times: inout Times) async throws {
    let output = try await ChildProcess.run(["python3", Self.script, "time", "\(port)", "\(count)"])
    let medians = output.split(separator: " ").compactMap { Double($0) }
    guard medians.count == 2 else { throw NodeBenchmarkError.wrong(what: "the clients have printed \(output)") }
    times.firstToken.append(medians[0])
    times.tokenDelay.append(medians[1])
  }

  /// The proxy's peak after a long answer. The floor is its peak after a short one.
  private func measureMemory(ofServiceOn port: Int, of renter: Subject) async throws -> Row {
    let lock = try String(contentsOfFile: renter.directory + "/services/default/lock", encoding: .utf8)
    let process = lock.trimmingCharacters(in: .newlines)
    var peaks: [Double] = []
    for mebibytes in [Self.shortAnswerMiB, options.scale.streamedMiB] {
      try await ChildProcess.run(
        ["python3", Self.script, "download", "\(port)", "\(mebibytes)"], within: .seconds(300))
      peaks.append(Double(try Memory.peakResidentBytes(of: process)) / 1e6)
    }
    return Row("\(name)/memory", peaks[1], "MB", floor: peaks[0], goal: .atMost(1.1))
  }
}
