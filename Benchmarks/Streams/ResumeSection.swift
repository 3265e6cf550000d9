import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses

/// What coming back to a workspace with a large model costs a renter on a slow line.
struct ResumeSection: Section {
  private static let lineMegabitsPerSecond: Int = 20
  /// Enough for the next rental to start while the last one's hours are not on sale again yet.
  private static let gpus: Int = 4
  private static let modelFolder: String = "/workspace/.cache/huggingface/hub/models--bench--model/blobs"
  private static let hubAddress: String = "127.0.0.1"
  private static let hubPort: String = "8765"

  let name: String = "resume"
  let options: Options

  private var modelBytes: Int { options.scale == .full ? 2_000_000_000 : 50_000_000 }
  private var ownBytes: Int { options.scale == .full ? 20_000_000 : 5_000_000 }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let disk = ["--disk", "3"]
    return try await measureWithWorker(gpus: Self.gpus, workerOptions: disk, options, progress: progress) {
      first, laboratory in
      try await measureWithWorker(gpus: Self.gpus, workerOptions: disk, options, progress: progress) { second, _ in
        try await measure(on: [first, second], in: laboratory)
      }
    }
  }

  private func measure(on workers: [WorkerProcess], in laboratory: Laboratory) async throws -> [Row] {
    let lab = try NATLab(servers: workers.count, homes: 1)
    defer { lab.remove() }
    try lab.limitUpload(ofHome: 0, toMegabitsPerSecond: Self.lineMegabitsPerSecond)
    let (providers, subject) = try await startMarket(on: workers, in: lab, laboratory)
    let renter = ResumingRenter(subject: subject, lab: lab, program: options.nodeProgram)

    let lease = try await renter.rent("art", at: providers[0], running: "true")
    try await downloadModel(to: lease, of: renter, on: workers[0], in: laboratory)
    try await renter.run("head -c \(ownBytes) /dev/urandom > /workspace/own", in: lease)
    let stopping = try await renter.cost { try await renter.stop("art") }

    var emptyMs = Series()
    var resumeMs = Series()
    var resumeBytes = Series()
    let hasOwnFiles = "test $(wc -c < /workspace/own) = \(ownBytes)"
    for run in 1...options.runs {
      laboratory.tell("run \(run) of \(options.runs)")
      let empty = try await renter.cost { try await renter.rent("empty\(run)", at: providers[0], running: "true") }
      emptyMs.append(empty.milliseconds)
      try await renter.stop("empty\(run)")
      let hasModel = "test $(stat -c %s \(Self.modelFolder)/weights) = \(modelBytes)"
      let resumed = try await renter.cost {
        try await renter.rent("art", at: providers[0], running: "\(hasModel) && \(hasOwnFiles)")
      }
      resumeMs.append(resumed.milliseconds)
      resumeBytes.append(resumed.bytes)
      try await renter.stop("art")
    }
    let moving = try await renter.cost { try await renter.rent("art", at: providers[1], running: hasOwnFiles) }
    try await renter.stop("art")
    return [
      Row("\(name)/kept", resumeMs, "ms", floor: emptyMs, goal: .atMost(1.5)),
      Row("\(name)/kept-traffic", resumeBytes.median, "bytes", floor: 2_000_000, goal: .atMost(1)),
      Row("\(name)/stop-traffic", stopping.bytes, "bytes", floor: Double(ownBytes), goal: .atMost(1.1)),
      Row("\(name)/elsewhere-traffic", moving.bytes, "bytes", floor: Double(ownBytes), goal: .atMost(1.1)),
    ]
  }

  private func startMarket(on workers: [WorkerProcess], in lab: NATLab, _ laboratory: Laboratory) async throws -> (
    providers: [Subject], renter: Subject
  ) {
    var providers: [Subject] = []
    var addresses: [String] = []
    for (index, worker) in workers.enumerated() {
      let provider = try laboratory.subject("provider\(index)")
      provider.place = (lab, .server(index))
      try provider.configure(
        "worker: \(worker.socket)\ncredit: {early_end: used}\nstanding: [{gpus: all, price: 2, ahead: 1d}]")
      addresses.append(try await provider.start(peers: addresses))
      providers.append(provider)
    }
    let renter = try laboratory.subject("renter")
    renter.place = (lab, .home(0))
    try await renter.start(peers: addresses)
    for provider in providers {
      try await renter.poll("the provider keeps disks", seconds: 60, every: .milliseconds(200)) {
        try? await renter.client.call(API.profile, provider.identity.nodeID.hex).terms?.keepsDisks
      }
    }
    return (providers, renter)
  }

  /// The hub listens in the container's own network, because a lease cannot reach its host.
  private func downloadModel(
    to lease: String, of renter: ResumingRenter, on worker: WorkerProcess, in laboratory: Laboratory
  ) async throws {
    let folder = laboratory.path("hub")
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try await ChildProcess.run(["truncate", "--size", "\(modelBytes)", folder + "/weights"])
    let container = try await worker.containerProcesses(".State.Pid", of: lease).first ?? 0
    let server = ["python3", "-m", "http.server", "--bind", Self.hubAddress, "--directory", folder, Self.hubPort]
    let hub = try ChildProcess(
      executable: "/usr/bin/env", arguments: ["nsenter", "--target", "\(container)", "--net"] + server,
      environment: ["PATH": "/usr/bin:/bin"], output: FileHandle(forWritingTo: URL(fileURLWithPath: "/dev/null")))
    defer { hub.send(SIGKILL) }
    let download = "wget -q -O \(Self.modelFolder)/weights http://\(Self.hubAddress):\(Self.hubPort)/weights"
    try await renter.run("mkdir -p \(Self.modelFolder) && until \(download); do sleep 1; done", in: lease)
  }
}

/// A renter who types commands, and whose line is metered.
private struct ResumingRenter {
  struct Cost {
    let milliseconds: Double
    /// In both directions, with all headers.
    let bytes: Double
  }

  let subject: Subject
  let lab: NATLab
  let program: String

  /// Returns the lease once a command has succeeded in it.
  @discardableResult
  func rent(_ workspace: String, at provider: Subject, running command: String) async throws -> String {
    let choice = ["--workspace", workspace, "--provider", provider.identity.nodeID.hex]
    try await type("rent", ["h100", "--for", "10m", "--yes", "--detach"] + choice)
    let lease = try await subject.client.call(API.workspaces).first { $0.name == workspace }?.lease?.hex ?? ""
    try await run(command, in: lease)
    return lease
  }

  func run(_ command: String, in lease: String) async throws { try await type("ssh", [lease, command]) }

  func stop(_ workspace: String) async throws { try await type("workspace", [workspace, "stop", "--yes"]) }

  func cost(of work: () async throws -> Void) async throws -> Cost {
    let bytesBefore = try lineBytes()
    let start = Stopwatch.now()
    try await work()
    let milliseconds = Double(Stopwatch.now() - start) / 1e6
    return Cost(milliseconds: milliseconds, bytes: try lineBytes() - bytesBefore)
  }

  private func type(_ subcommand: String, _ words: [String]) async throws {
    try await ChildProcess.run([program, subcommand, "--data", subject.directory] + words, within: .seconds(600))
  }

  private func lineBytes() throws -> Double {
    let counters = "/sys/class/net/eth0/statistics"
    let text = try lab.run(on: .home(0), "cat", "\(counters)/rx_bytes", "\(counters)/tx_bytes")
    return text.split(separator: "\n").compactMap { Double($0) }.reduce(0, +)
  }
}
