import Foundation

/// Podman, driven by its command line.
struct ContainerEngine: Sendable {
  /// The program's name.
  static let program = "podman"

  /// The OCI runtime, such as `runc`, `runsc` or `kata`; nil for the engine's own choice.
  var runtime: String?
  /// An empty list of passwords for registries: the provider's own are not for renters.
  var passwords: String

  private func run(
    _ arguments: [String], within limit: Duration = .seconds(120), _ cancellation: Program.Cancellation? = nil,
    unless problem: (() -> String?)? = nil
  ) throws(Program.Failure) -> String {
    let options = runtime.map { ["--runtime", $0] } ?? []
    return try Program.run(
      Self.program, options + arguments, within: limit, cancellation: cancellation, unless: problem
    )
    .trimmingCharacters(in: .whitespacesAndNewlines)
  }

  /// The process id of a container's first process; nil when it does not run.
  func process(of name: String) -> pid_t? {
    let format = "{{.State.Status}} {{.State.Pid}}"
    let words = (try? run(["container", "inspect", "--format", format, name]))?.split(separator: " ")
    guard let words, words.first == "running", let process = words.last.flatMap({ pid_t($0) }), process > 0 else {
      return nil
    }
    return process
  }

  /// The leases with containers that belong to a worker's storage.
  func leases(of storage: String) throws(Program.Failure) -> [String] {
    let format = "{{index .Labels \"\(ContainerPlan.leaseLabel)\"}}"
    let filter = "label=\(ContainerPlan.storageLabel)=\(storage)"
    return try run(["ps", "--all", "--filter", filter, "--format", format]).split(separator: "\n").map(String.init)
  }

  /// Whether an image is on this machine.
  func hasImage(_ image: String) -> Bool { (try? run(["image", "exists", image])) != nil }

  /// Removes an image; false when a container has it.
  func removeImage(_ image: String) -> Bool { (try? run(["image", "rm", image])) != nil }

  /// Fetches an image from its registry, as long as it leaves some of the disk free.
  func pull(_ image: String, _ cancellation: Program.Cancellation) throws(Program.Failure) {
    let folder = try run(["info", "--format", "{{.Store.GraphRoot}}"])
    // Other transports than a registry's would read the machine's files.
    _ = try run(
      ["pull", "--quiet", "--authfile", passwords, "docker://\(image)"], within: .seconds(3600), cancellation
    ) {
      var status = statvfs()
      guard statvfs(folder, &status) == 0, status.f_bavail < status.f_blocks / 20 else { return nil }
      return "the machine has no room for the image"
    }
  }

  /// The variables that an image sets.
  func environment(of image: String) throws -> [String: String] {
    let text = try run(["image", "inspect", "--format", "{{json .Config.Env}}", image])
    let lines = try JSONDecoder().decode([String]?.self, from: Data(text.utf8)) ?? []
    let pairs = lines.map { $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init) }
    return Dictionary(pairs.filter { $0.count == 2 }.map { ($0[0], $0[1]) }) { $1 }
  }

  /// Where the machine sees an image's files. A container that never runs holds the image, so that nobody removes it.
  func mount(_ image: String, as name: String) throws(Program.Failure) -> String {
    if (try? run(["container", "exists", name])) == nil {
      _ = try run(["create", "--name", name, "--network", "none", "--pull", "never", image, "true"])
    }
    return try run(["mount", name])
  }

  /// Makes a container whose namespaces exist and in which nothing runs yet.
  ///
  /// - Returns: the process that holds the namespaces.
  func create(_ plan: ContainerPlan, _ cancellation: Program.Cancellation) throws -> pid_t {
    _ = try run(["create"] + plan.arguments, cancellation)
    let name = ContainerPlan.name(of: plan.lease)
    _ = try run(["init", name], cancellation)
    let text = try run(["container", "inspect", "--format", "{{.State.Pid}}", name])
    guard let process = pid_t(text), process > 0 else { throw StorageError("the container has no process") }
    return process
  }

  func start(_ name: String, _ cancellation: Program.Cancellation) throws(Program.Failure) {
    _ = try run(["start", name], cancellation)
  }

  /// Kills all that runs in a container, and removes it.
  func remove(_ name: String) throws(Program.Failure) {
    _ = try run(["rm", "--force", "--time", "0", "--ignore", name])
  }

  /// The last lines that a container's first process has written.
  func lastWords(of name: String) -> String {
    (try? run(["logs", "--tail", "3", name])) ?? ""
  }
}
