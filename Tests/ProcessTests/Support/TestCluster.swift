import Foundation
import NodeProcesses
import Programs
import TestLength
import Testing

/// A real Kubernetes of two machines with two stand-in GPUs each, to which the project's manifest has been applied.
final class TestCluster: Sendable {
  static let toolsImage = "localhost/p2pnode-test-tools"
  static let namespace = "p2pnode-leases"

  private static let scripts = TestPython.root + "/Testnet/Cluster"
  private static let tools = TestPython.root + "/.build/cluster"
  private static let path = "\(tools)/bin:" + (ProcessInfo.processInfo.environment["PATH"] ?? "")

  /// CI has all that it takes, so there the tests fail where others skip them.
  static var isWanted: Bool {
    let hasControlGroupsV1 = access("/sys/fs/cgroup/memory/memory.limit_in_bytes", F_OK) == 0
    let canRun = WorkerProcess.obstacle == nil && hasControlGroupsV1 && Program.find("micromamba") != nil
    return TestLength.isFull && (canRun || ProcessInfo.processInfo.environment["P2PNODE_NEEDS_CONTAINERS"] == "1")
  }

  /// The archives of the images that each machine has, which are built once for all tests.
  private static let images = Task {
    try await ChildProcess.run([scripts + "/install", tools], within: .seconds(900))
    let build = ["env", "PATH=\(path)", TestPython.root + "/scripts/cluster-image", toolsImage, NodeBinary.path]
    _ = try await ChildProcess.run(build, within: .seconds(600))
    var archives: [String] = []
    for (index, image) in [toolsImage, try await WorkerProcess.makeImage()].enumerated() {
      let archive = "\(tools)/image-\(index).tar"
      unlink(archive)
      _ = try await ChildProcess.run(["podman", "save", "--output", archive, image], within: .seconds(300))
      archives.append(archive)
    }
    _ = try await ChildProcess.run(["podman", "image", "rm", toolsImage])
    return archives
  }

  private let directory: TemporaryDirectory
  private let process: ChildProcess

  private init() async throws {
    directory = try TemporaryDirectory()
    process = try ChildProcess(
      executable: Self.scripts + "/cluster.py",
      arguments: [Self.tools, directory.file("state")] + (try await Self.images.value),
      environment: ProcessInfo.processInfo.environment, input: .pipe, output: directory.file("answers"),
      error: directory.file("errors"))
  }

  static func with(_ body: (TestCluster) async throws -> Void) async throws {
    let cluster = try await TestCluster()
    do {
      try await cluster.waitForAnswers(1)
      try await cluster.applyManifest()
      try await body(cluster)
    } catch {
      let events = (try? await cluster.kubectl("get", "events", "--all-namespaces")) ?? ""
      Issue.record(error, "\(ProcessLog(path: cluster.directory.file("errors")).tail())\n\(events.suffix(4000))")
    }
    cluster.process.closeInput()
    #expect(await cluster.process.waitForExit(atMost: .seconds(120)) == .status(0))
  }

  private var answers: [Substring] {
    ((try? String(contentsOfFile: directory.file("answers"), encoding: .utf8)) ?? "").split(separator: "\n")
  }

  private func waitForAnswers(_ count: Int) async throws {
    try await eventually("the cluster answers", within: .seconds(400)) { answers.count >= count || process.exit != nil }
    try #require(process.exit == nil, "the cluster has ended")
  }

  /// Gives the cluster one of the commands that `cluster.py` lists.
  func order(_ command: String) async throws {
    let count = answers.count
    try process.write(line: command)
    try await waitForAnswers(count + 1)
  }

  /// The start of a command that runs where the API server can be reached.
  private var launcher: [String] {
    let withoutProxies = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"].flatMap { ["-u", $0] }
    return ["/usr/bin/env"] + withoutProxies + ["PATH=\(Self.path)", "nsenter", "--net=\(answers.first ?? "")"]
  }

  @discardableResult
  func kubectl(_ words: String...) async throws -> String {
    let options = ["--kubeconfig", directory.file("state/admin.kubeconfig"), "--cache-dir", directory.file("cache")]
    return try await ChildProcess.run(launcher + ["kubectl"] + options + words, within: .seconds(180))
  }

  /// Creates objects from their description.
  func apply(_ manifest: String) async throws {
    try await kubectl("apply", "--filename", try directory.write(manifest.utf8, to: "manifest.yaml"))
  }

  /// Asks once for the eviction of a lease's pod, as a drain does repeatedly.
  func evictLease() async throws {
    let name = try await kubectl(
      "get", "pods", "--namespace", Self.namespace, "--selector", "p2pnode/role=lease", "--field-selector",
      "status.phase=Running", "--output", "jsonpath={.items[0].metadata.name}"
    ).trimmingCharacters(in: .newlines)
    let eviction = #"{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "\#(name)"}}"#
    let file = try directory.write(eviction.utf8, to: "eviction.json")
    try await kubectl(
      "create", "--raw", "/api/v1/namespaces/\(Self.namespace)/pods/\(name)/eviction", "--filename", file)
  }

  /// The manifest's own pod waits for its secret. Other workers get its rights through a kubeconfig.
  private func applyManifest() async throws {
    let manifest = try String(contentsOfFile: TestPython.root + "/Packaging/kubernetes/p2pnode.yaml", encoding: .utf8)
    try await apply(
      manifest.replacing("P2PNODE_IMAGE", with: Self.toolsImage).replacing(
        "- --engine=kubernetes",
        with: "- --engine=kubernetes\n            - --image=\(try await WorkerProcess.makeImage())"))
    try await kubectl("label", "nodes", "--all", "p2pnode/for-sale=true")

    let token = try await kubectl("create", "token", "worker", "--namespace", "p2pnode")
    let admin = try String(contentsOfFile: directory.file("state/admin.kubeconfig"), encoding: .utf8)
    let user = #""user": {"token": "\#(token.trimmingCharacters(in: .newlines))"}"#
    _ = try directory.write(admin.replacing(/"user": \{[^}]*\}/, with: user).utf8, to: "worker.kubeconfig")
  }

  private func workerOptions() async throws -> [String] {
    [
      "--engine", "kubernetes", "--kubeconfig", directory.file("worker.kubeconfig"), "--tools-image", Self.toolsImage,
      "--image", try await WorkerProcess.makeImage(), "--disk", "1", "--priority-class", "p2pnode",
    ]
  }

  /// A worker for this cluster with its files in `folder`, not started yet.
  func worker(in folder: String, options: [String] = []) async throws -> WorkerProcess {
    let worker = try WorkerProcess(
      command: launcher + [NodeBinary.path], directory: folder, options: try await workerOptions() + options)
    // No peer on loopback can name a public address.
    try FileManager.default.createDirectory(atPath: worker.storage, withIntermediateDirectories: true)
    try #"{"version": 1, "addresses": ["11.0.0.2"]}"#.write(
      toFile: worker.storage + "/router.json", atomically: true, encoding: .utf8)
    return worker
  }

  /// Runs `p2pnode worker --check` with no worker running.
  func check(_ options: String...) async throws -> FinishedCommand {
    let command = [NodeBinary.path, "worker", "--check", "--storage", directory.file("unused")]
    let words = launcher + command + (try await workerOptions()) + options
    return try await FinishedCommand.run(words[0], Array(words.dropFirst()), environment: [:], within: .seconds(300))
  }
}
