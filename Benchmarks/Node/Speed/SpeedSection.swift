import Foundation
import GPUChecks
import Hardware
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses
import Worker

/// How often the speed test judges rightly, and what it costs. PoCL computes on one processor in the place of a GPU.
struct SpeedSection: Section {
  let name: String = "speed"
  let options: Options

  /// 100 with the usual five runs.
  private var tests: Int { options.scale == .full ? 20 * options.runs : 1 }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    var rows = options.selection.includes("stand-ins", of: name) ? try measureStandIns(progress: progress) : []
    for (workload, delayMs) in [("near", 0), ("far", 300)] where options.selection.includes(workload, of: name) {
      rows += try await measureWithWorker(gpus: nil, options, progress: progress) {
        try await measureLease(as: "\(name)/\(workload)", on: $0, delayMs: delayMs, in: $1)
      }
    }
    return rows
  }

  private func measureStandIns(progress: Progress) throws -> [Row] {
    setenv("POCL_MAX_PTHREAD_COUNT", "1", 1)
    guard let device = try OpenCLDevice.all().first else { throw NodeBenchmarkError.wrong(what: "PoCL is missing") }
    let program = try OpenCLProgram(SpeedKernels.source, on: device)
    let measured = try SpeedTrial.measure(program, usableMb: device.memoryBytes() / 1_000_000 / 2)
    var generator = SplitMix64(seed: options.seed)
    let rows = try SpeedStandIn.Habit.allCases.map { habit in
      progress("\(name): \(habit.rawValue)")
      let standIn = try SpeedStandIn(habit, on: device, measured: measured)
      let count = try (0..<tests).count { _ in try standIn.isJudgedRightly(using: &generator) }
      return Row("\(name)/\(habit.rawValue)", Double(count), "right", floor: Double(tests), goal: .atLeast(0.95))
    }

    // The longest chains that a promise can ask for.
    let start = Stopwatch.now()
    _ = SpeedAttempt(promised: MachineSpeed { _ in .max }.provable, gpus: 8, using: &generator)
    return rows + [Row("\(name)/samples", Double(Stopwatch.now() - start) / 1e6, "ms")]
  }

  private func measureLease(as row: String, on worker: WorkerProcess, delayMs: Int, in laboratory: Laboratory)
    async throws -> [Row]
  {
    let lab = try NATLab(servers: 1, homes: 1, delayMilliseconds: delayMs)
    defer { lab.remove() }
    let provider = try laboratory.subject("provider")
    let renter = try laboratory.subject("renter")
    provider.place = (lab, .server(0))
    renter.place = (lab, .home(0))
    try provider.configure("worker: \(worker.socket)\ncredit: {early_end: used}")
    let address = try await provider.start()
    let streams = StreamsSection(options: options)

    func startLease(speedTest: String) async throws -> (id: TradeID, milliseconds: Double) {
      try renter.configure("speed_test: \(speedTest)")
      try await renter.start(peers: [address])
      try await renter.poll("the promise is known", seconds: 60, every: .milliseconds(200)) {
        try? await renter.client.call(API.profile, provider.identity.nodeID.hex).machines.first?.machine.speed
      }
      let id = try await streams.trade(provider, renter)
      try await renter.poll("the container runs", seconds: 180, every: .milliseconds(20)) {
        try await renter.client.call(API.lease, id).devices.first
      }
      let start = Stopwatch.now()
      try await renter.poll("the lease is ready", seconds: 60, every: .milliseconds(50)) {
        try await renter.client.call(API.lease, id).readyMs
      }
      return (id, Double(Stopwatch.now() - start) / 1e6)
    }

    // A node publishes its profile with its first order.
    let offer = try await provider.client.place(StreamsSection.order(.offer, hours: 1))
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    let untested = try await startLease(speedTest: "off")
    _ = try await renter.client.call(API.endLease, untested.id, body: LeaseNote(note: nil))
    try await streams.waitForEnd(of: untested.id, provider, worker)
    try await renter.stop()
    let tested = try await startLease(speedTest: "stay")
    var passes = 0
    for number in 1...tests {
      let check = try await renter.client.call(API.checkLease, tested.id)
      laboratory.tell("\(number) of \(tests): \(check.problem ?? check.speedNote ?? "not tested")")
      if check.speed?.verdict == .passed { passes += 1 }
    }
    return [
      Row(row, Double(passes), "passed", floor: Double(tests), goal: .atLeast(1)),
      Row(row + "/start", tested.milliseconds, "ms", floor: untested.milliseconds),
    ]
  }
}
