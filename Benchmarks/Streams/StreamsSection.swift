import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses
import WorkerProtocol

/// What a renter's `ssh` notices of the two nodes and the worker between it and a lease's container. The floor is the
/// same `ssh` to the same server, started in the container's network.
struct StreamsSection: Section {
  let name = "streams"
  let options: Options

  /// The times of one way into the container.
  struct Times {
    var (copy, keystroke, start) = (Series(), Series(), Series())
  }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    // With the only GPU a lease has all cores.
    try await measureWithWorker(gpus: 1, options, progress: progress) { try await measure($0, in: $1) }
  }

  private func measure(_ worker: WorkerProcess, in laboratory: Laboratory) async throws -> [Row] {
    let (provider, renter) = (try laboratory.subject("provider"), try laboratory.subject("renter"))
    try provider.configure("worker: \(worker.socket)")
    try await renter.start(peers: [try await provider.start()])
    var (nodes, direct, launches) = (Times(), Times(), Series())
    for run in 1...options.runs {
      laboratory.tell("run \(run) of \(options.runs)")
      let lease = try await trade(provider, renter)
      try time([options.nodeProgram, "ssh", "--data", renter.directory, lease.hex], into: &nodes)
      let container = try await worker.containerProcesses(".State.Pid", of: lease.hex).first ?? 0
      try time(["nsenter", "--target", "\(container)", "--net"] + plainSSH(of: renter, to: "127.0.0.1"), into: &direct)
      _ = try await provider.client.call(API.endLease, lease, body: LeaseNote(note: nil))
      try await waitForEnd(of: lease, provider, worker)
    }
    let workspaceLease = try await trade(provider, renter)
    let workspace = try await measureWorkspace(on: workspaceLease.hex, of: renter, in: laboratory)
    _ = try await provider.client.call(API.endLease, workspaceLease, body: LeaseNote(note: nil))
    try await waitForEnd(of: workspaceLease, provider, worker)
    for _ in 1...options.runs {
      launches.append(try await launch(provider, renter, worker, in: laboratory.path("project")))
    }
    let punched = try await measurePunching(provider, renter, worker, in: laboratory)
    let relayed = try await timeThroughRelay(provider, renter, worker, in: laboratory)
    let deposit = try await measureDeposit(provider, worker, in: laboratory)
    return [
      Row("\(name)/copy", nodes.copy, "us/MiB", floor: direct.copy, goal: .atMost(2)),
      Row("\(name)/keystroke", nodes.keystroke, "us", floor: direct.keystroke, goal: .atMost(13)),
      Row("\(name)/start", nodes.start, "ms", floor: direct.start, goal: .atMost(23)),
      Row("\(name)/launch", launches, "ms", floor: nodes.start),
      Row("\(name)/relayed", nodes.copy.minimum / relayed.copy.minimum, "of direct", floor: 1, goal: .atLeast(0.5)),
    ] + punched + workspace + deposit
  }

  func plainSSH(of renter: Subject, to host: String) -> [String] {
    let options = ["-oStrictHostKeyChecking=no", "-oUserKnownHostsFile=/dev/null", "-oLogLevel=ERROR"]
    return ["ssh", "-p", "\(WorkerStream.sshPort)", "-i", renter.directory + "/ssh/id_ed25519"] + options + [
      "root@\(host)"
    ]
  }

  /// Restarts the two nodes so that neither can dial the other, and times the same `ssh` through a third.
  private func timeThroughRelay(
    _ provider: Subject, _ renter: Subject, _ worker: WorkerProcess, in laboratory: Laboratory
  ) async throws -> Times {
    let relay = try laboratory.subject("relay")
    try relay.configure("relay: {mbit_per_second: 1000000, gb_per_month: 1000000}")
    let address = try await relay.start()
    let hidden = "advertise: 127.0.0.2"
    try provider.configure("worker: \(worker.socket)\n\(hidden)")
    try renter.configure(hidden)
    for node in [provider, renter] { try await node.stop() }
    for node in [provider, renter] { try await node.start(peers: [address]) }
    var times = Times()
    for run in 1...options.runs {
      laboratory.tell("run \(run) of \(options.runs) through a relay")
      let before = try await relay.client.call(API.status).relaying?.monthBytes ?? 0
      let lease = try await trade(provider, renter)
      try time([options.nodeProgram, "ssh", "--data", renter.directory, lease.hex], into: &times)
      let after = try await relay.client.call(API.status).relaying?.monthBytes ?? 0
      guard after - before >= Int64(options.scale.streamedMiB) << 20 else {
        throw NodeBenchmarkError.wrong(what: "the copy did not pass through the relay")
      }
      _ = try await provider.client.call(API.endLease, lease, body: LeaseNote(note: nil))
      try await waitForEnd(of: lease, provider, worker)
    }
    return times
  }

  /// The milliseconds from `launch` to the first line of its task.
  private func launch(_ provider: Subject, _ renter: Subject, _ worker: WorkerProcess, in folder: String) async throws
    -> Double
  {
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    let offer = try await provider.client.place(Self.order(.offer, hours: 2))
    _ = try await renter.poll("the offer is known", seconds: 60, every: .milliseconds(10)) {
      try? await renter.client.call(API.order, offer.id)
    }
    let known = Set(try await renter.client.leases().map(\.id))
    let start = Stopwatch.now()
    let line = #"cd "$0" && "$1" launch --data "$2" --yes -- echo first 2> /dev/null | grep --line-buffered -x first"#
    try SSHSession(["sh", "-c", line, folder, URL(fileURLWithPath: options.nodeProgram).path, renter.directory])
      .readByte()
    let milliseconds = Double(Stopwatch.now() - start) / 1e6
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    for lease in Set(try await renter.client.leases().map(\.id)).subtracting(known) {
      // The job would keep its machine for the next launch.
      _ = try await renter.client.call(API.endLease, lease, body: LeaseNote(note: nil))
      try await waitForEnd(of: lease, provider, worker)
    }
    return milliseconds
  }

  func waitForEnd(of lease: TradeID, _ provider: Subject, _ worker: WorkerProcess) async throws {
    try await provider.poll("the GPU is free", seconds: 60, every: .milliseconds(50)) {
      worker.logTail.contains("\(lease.short(8)): stopped") ? () : nil
    }
  }

  static func order(_ side: OrderDocument.Side, hours: Int64) -> OrderRequest {
    var order = OrderRequest(side: side, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: 2_000_000)
    order.durationMs = .hour * hours
    return order
  }

  /// Sells an hour, and returns its lease as soon as the trade has settled.
  func trade(_ provider: Subject, _ renter: Subject) async throws -> TradeID {
    let known = Set(try await renter.client.leases().map(\.id))
    let offer = try await provider.client.place(Self.order(.offer, hours: 2))
    _ = try await renter.client.place(Self.order(.bid, hours: 1))
    let lease = try await renter.poll("the trade settles", seconds: 60, every: .milliseconds(2)) {
      try await renter.client.leases().first { !known.contains($0.id) }?.id
    }
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    return lease
  }

  func time(_ ssh: [String], into times: inout Times) throws {
    let (keys, mebibytes) = (options.scale.keystrokes, options.scale.streamedMiB)
    var start = Stopwatch.now()
    let session = try SSHSession(ssh + ["echo; dd bs=1 count=\(keys) status=none; cat > /dev/null; echo"])
    try session.readByte()
    times.start.append(Double(Stopwatch.now() - start) / 1e6)

    var trips = Series()
    for _ in 1...keys {
      start = Stopwatch.now()
      try session.input.write(contentsOf: [0x61])
      try session.readByte()
      trips.append(Double(Stopwatch.now() - start) / 1000)
    }
    times.keystroke.append(trips.median)

    let piece = Data(count: 1 << 20)
    start = Stopwatch.now()
    for _ in 1...mebibytes { try session.input.write(contentsOf: piece) }
    try session.input.close()
    try session.readByte()
    times.copy.append(Double(Stopwatch.now() - start) / 1000 / Double(mebibytes))
  }
}

/// A running `ssh`, which ends with its input.
struct SSHSession {
  private let process = Process()
  private let there = Pipe()
  private let back = Pipe()

  init(_ words: [String]) throws {
    process.executableURL = URL(fileURLWithPath: "/usr/bin/timeout")
    process.arguments = ["300"] + words
    (process.standardInput, process.standardOutput) = (there, back)
    try process.run()
  }

  var input: FileHandle { there.fileHandleForWriting }

  func readByte() throws {
    var byte: UInt8 = 0
    guard read(back.fileHandleForReading.fileDescriptor, &byte, 1) == 1 else {
      throw NodeBenchmarkError.wrong(what: "ssh ended in the middle of a measurement")
    }
  }
}
