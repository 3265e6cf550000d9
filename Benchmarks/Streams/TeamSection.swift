import Foundation
import NodeAPI
import NodeProcesses
import Programs

/// What the Python client notices of a team's node, on loopback and without a proxy.
struct TeamSection: Section {
  private static let shellCount: Int = 50
  private static let repository: String = URL(fileURLWithPath: #filePath + "/../../..").standardizedFileURL.path

  let name: String = "team"
  let options: Options

  private var uploadBytes: Int { options.scale == .full ? 2_000_000_000 : 20_000_000 }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    // The plan that follows the upload needs a machine with room for it.
    try await measureWithWorker(gpus: 1, workerOptions: ["--disk", "4"], options, progress: progress) {
      try await measure($0, in: $1)
    }
  }

  private func measure(_ worker: WorkerProcess, in laboratory: Laboratory) async throws -> [Row] {
    let provider = try laboratory.subject("provider")
    let server = try laboratory.subject("server")
    try provider.configure("worker: \(worker.socket)")
    try server.configure("http: 127.0.0.1:0")
    try await server.start(peers: [try await provider.start()])
    _ = try await provider.client.place(StreamsSection.order(.offer, hours: 8))
    _ = try await server.client.call(API.dashboard)
    let token = try await server.client.call(API.createToken, body: TokenRequest(spendMicros: 100_000_000))

    let home = laboratory.path("home")
    try FileManager.default.createDirectory(atPath: home + "/project", withIntermediateDirectories: true)
    let client = [
      "env", "--chdir", home + "/project", "HOME=\(home)", "P2PNODE_LINK=\(token.link ?? "")",
      "PYTHONPATH=\(Self.repository)/Packaging/python", Self.repository + "/.build/python/bin/python3", "-m", "p2pnode",
    ]
    let lease = try await server.poll("a machine is rented", seconds: 60, every: .seconds(1)) {
      (try? Self.run(client + ["rent", "--yes", "--detach"]))?.trimmingCharacters(in: .newlines)
    }

    let streams = StreamsSection(options: options)
    var local = StreamsSection.Times()
    var remote = StreamsSection.Times()
    for run in 1...options.runs {
      laboratory.tell("run \(run) of \(options.runs)")
      try streams.time([options.nodeProgram, "ssh", "--data", server.directory, lease], into: &local)
      try streams.time(client + ["ssh", lease], into: &remote)
    }
    laboratory.tell("an upload beside \(Self.shellCount) shells")
    try Self.run(["truncate", "--size", "\(uploadBytes)", home + "/project/data"])
    return [
      Row("\(name)/copy", remote.copy, "us/MiB", floor: local.copy, goal: .atMost(2)),
      Row("\(name)/keystroke", remote.keystroke, "us", floor: local.keystroke),
    ] + (try measureUpload(with: client, to: server, besideShellsIn: lease))
  }

  private func measureUpload(with client: [String], to server: Subject, besideShellsIn lease: String) throws -> [Row] {
    let shells = try (0..<Self.shellCount).map { _ in
      let shell = try SSHSession(client + ["ssh", lease, "echo; cat"])
      try shell.readByte()
      return shell
    }
    defer { for shell in shells { try? shell.input.close() } }
    func residentMB() throws -> Double { Double(try ProcessUse(server.identifier).residentBytes) / 1e6 }
    let memoryBefore = try residentMB()
    var mostMemory = memoryBefore
    var slowestEchoMs = 0.0

    let launch = Process()
    launch.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    launch.arguments = client + ["launch", "--dry-run", "--", "true"]
    launch.standardOutput = FileHandle.nullDevice
    try launch.run()
    while launch.isRunning {
      for shell in shells {
        let start = Stopwatch.now()
        try shell.input.write(contentsOf: [0x61])
        try shell.readByte()
        slowestEchoMs = max(slowestEchoMs, Double(Stopwatch.now() - start) / 1e6)
        mostMemory = max(mostMemory, try residentMB())
      }
      poll(nil, 0, 100)
    }
    guard launch.terminationStatus == 0 else { throw NodeBenchmarkError.wrong(what: "the upload has failed") }
    return [
      Row("\(name)/upload/memory", mostMemory - memoryBefore, "MB", floor: 64, goal: .atMost(1)),
      Row("\(name)/upload/slowest-echo", slowestEchoMs, "ms"),
    ]
  }

  @discardableResult
  private static func run(_ words: [String]) throws -> String { try Program.run(words[0], Array(words.dropFirst())) }
}
