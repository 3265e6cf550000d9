import Foundation
import Programs

/// The programs that can run containers, in the order in which they are looked for.
public enum EngineKind: String, CaseIterable, Sendable {
  case podman, docker

  /// The first one that is installed; podman when none is.
  public static var installed: EngineKind { allCases.first { Program.find($0.rawValue) != nil } ?? .podman }

  /// The engine for a worker's storage, with an OCI runtime or the engine's own choice.
  func engine(runtime: String?, storage: String) -> any ContainerEngine {
    switch self {
    case .podman: Podman(runtime: runtime, storage: storage)
    case .docker: Docker(runtime: runtime, storage: storage)
    }
  }
}

/// An engine, driven by its command line. What both engines do alike is in the extension.
protocol ContainerEngine: Sendable {
  /// The program, and the options before each of its commands.
  var command: (program: String, options: [String]) { get }
  /// Whether it takes devices of the Container Device Interface.
  var hasCDI: Bool { get }

  /// Fetches an image from its registry, without the provider's passwords: they are not for renters.
  func pull(_ image: String, _ cancellation: Program.Cancellation) throws

  /// The folder with the files of the image that a container holds.
  func files(heldBy holder: String, _ cancellation: Program.Cancellation) throws -> String

  /// Removes what ``files(heldBy:_:)`` has made for images that are gone.
  func removeUnusedFiles() throws

  /// Starts a container. This cannot be cancelled: an engine that is killed halfway leaves things behind.
  ///
  /// - Parameter secure: gets a process in the container's network before anything of the image runs.
  func start(_ plan: ContainerPlan, secure: (pid_t) throws -> Void) throws

  /// Kills all that runs in a container, and removes it if it is there.
  func remove(_ name: String) throws
}

extension ContainerEngine {
  @discardableResult
  func run(
    _ arguments: [String], within limit: Duration = .seconds(120), _ cancellation: Program.Cancellation? = nil,
    unless problem: (() -> String?)? = nil
  ) throws(Program.Failure) -> String {
    try Program.run(
      command.program, command.options + arguments, within: limit, cancellation: cancellation, unless: problem
    ).trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// Runs a command that writes an image into `folder`, as long as a twentieth of that disk stays free.
  func fill(_ folder: String, by arguments: [String], _ cancellation: Program.Cancellation) throws {
    try run(arguments, within: .seconds(3600), cancellation) {
      var status = statvfs()
      guard statvfs(folder, &status) == 0, status.f_bavail < status.f_blocks / 20 else { return nil }
      return "the machine has no room for the image"
    }
  }

  /// The process id of a container's first process; nil when it has none.
  func process(of name: String) -> pid_t? {
    let text = try? run(["container", "inspect", "--format", "{{.State.Pid}}", name])
    return text.flatMap { pid_t($0) }.flatMap { $0 > 0 ? $0 : nil }
  }

  /// Whether a container's processes are frozen.
  func isPaused(_ name: String) -> Bool {
    (try? run(["container", "inspect", "--format", "{{.State.Paused}}", name])) == "true"
  }

  /// The leases with containers that belong to a worker's storage.
  func leases(of storage: String) throws(Program.Failure) -> [String] {
    let filter = "label=\(ContainerPlan.storageLabel)=\(storage)"
    return try run(["ps", "--all", "--filter", filter, "--format", "{{.Names}}"]).split(separator: "\n")
      .map { String($0.dropFirst(ContainerPlan.name(of: "").count)) }
  }

  /// Whether an image is on this machine.
  func hasImage(_ image: String) -> Bool { (try? run(["image", "inspect", "--format", "{{.Id}}", image])) != nil }

  /// Removes an image; false when a container has it.
  func removeImage(_ image: String) -> Bool { (try? run(["image", "rm", image])) != nil }

  /// The variables that an image sets.
  func environment(of image: String) throws -> [String: String] {
    let text = try run(["image", "inspect", "--format", "{{json .Config.Env}}", image])
    let lines = try JSONDecoder().decode([String]?.self, from: Data(text.utf8)) ?? []
    let pairs = lines.map { $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init) }
    return Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
  }

  /// Lets a container that never runs hold an image, so that nobody removes it.
  func hold(_ image: String, as name: String) throws(Program.Failure) {
    do { try run(["create", "--name", name, "--network", "none", "--pull", "never", image, "true"]) } catch {
      guard (try? run(["container", "inspect", "--format", "{{.Name}}", name])) != nil else { throw error }
    }
  }

  /// The last lines that a container's first process has written.
  func lastWords(of name: String) -> String { (try? run(["logs", "--tail", "3", name])) ?? "" }
}
