import Foundation
import TestFiles
import Testing

/// One run of all scenarios, in a Python process with Playwright that starts the nodes and drives Chromium.
struct BrowserRun: Sendable {
  /// The result of one scenario.
  struct Result: Decodable, Sendable {
    let name: String
    let seconds: Double
    /// What failed; nil when nothing did.
    let error: String?
  }

  /// The results by the scenarios' names.
  let results: [String: Result]
  /// The end of what the process wrote to standard error.
  let trouble: String

  /// The run that the tests of the suite share.
  @TaskLocal static var shared: BrowserRun?

  /// Whether Python, Playwright, Chromium and the reader of QR codes are installed.
  static let isInstalled: Bool = {
    guard [chromium, python, "/usr/bin/zbarimg"].allSatisfy(FileManager.default.isExecutableFile) else { return false }
    return (try? execute(["-c", "import playwright"]).status) == 0
  }()

  /// Whether a worker can run containers here. `scripts/test` sets the variable if its trial lease fails.
  static let hasContainers =
    environment["P2PNODE_NO_CONTAINERS"] == nil
    && getuid() == 0 && FileManager.default.isExecutableFile(atPath: "/usr/bin/podman")

  private static let environment = ProcessInfo.processInfo.environment
  private static let root = repositoryRoot
  private static let chromium = environment["P2PNODE_CHROMIUM"] ?? "/usr/bin/chromium-headless-shell"
  private static let python = root.appendingPathComponent(".build/python/bin/python3").path

  /// The node: `P2PNODE_BINARY`, or else the one beside the test bundle.
  private static let binary: String = {
    if let path = environment["P2PNODE_BINARY"] { return path }
    let bundle =
      (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? CommandLine.arguments[0]
    return URL(fileURLWithPath: bundle).deletingLastPathComponent().appendingPathComponent("p2pnode").path
  }()

  /// Runs all scenarios.
  init() throws {
    let script = Self.root.appendingPathComponent("Tests/Node/DashboardTests/Browser/run.py").path
    let run = try Self.execute(["-B", script, Self.binary] + (Self.hasContainers ? [] : ["--no-containers"]))
    let decoder = JSONDecoder()
    let lines = run.output.split(separator: "\n").compactMap { try? decoder.decode(Result.self, from: Data($0.utf8)) }
    results = Dictionary(lines.map { ($0.name, $0) }) { $1 }
    trouble = String(run.error.suffix(4000))
  }

  private static func execute(_ arguments: [String]) throws -> (status: Int32, output: String, error: String) {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: python)
    process.arguments = arguments
    // Files, because with pipes one would fill up while the other is read.
    let directory = FileManager.default.temporaryDirectory.appendingPathComponent("browser-run-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: directory) }
    let files = ["out", "err"].map { directory.appendingPathComponent($0) }
    for file in files { try Data().write(to: file) }
    process.standardOutput = try FileHandle(forWritingTo: files[0])
    process.standardError = try FileHandle(forWritingTo: files[1])
    process.standardInput = FileHandle.nullDevice
    try process.run()
    process.waitUntilExit()
    let texts = try files.map { String(decoding: try Data(contentsOf: $0), as: UTF8.self) }
    return (process.terminationStatus, texts[0], texts[1])
  }
}

/// Runs the scenarios before the tests of a suite.
struct BrowserRunTrait: SuiteTrait, TestScoping {
  func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    let run = try BrowserRun()
    try await BrowserRun.$shared.withValue(run) { try await function() }
  }
}

extension Trait where Self == BrowserRunTrait {
  /// The suite's tests find a ``BrowserRun/shared`` run.
  static var browserRun: Self { Self() }
}
