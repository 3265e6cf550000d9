import Files
import Foundation
import Programs
import WorkerProtocol

/// Podman, which runs a container in any folder and can pause between making its network and starting it.
struct Podman: ContainerEngine {
  /// Older versions lack `rm --time` and read no CDI files in YAML.
  static let minimumVersion = ProgramVersion(4, 3)

  var runtime: String?
  var storage: String

  var command: (program: String, options: [String]) { ("podman", runtime.map { ["--runtime", $0] } ?? []) }

  var defaultRuntime: String { (try? run(["info", "--format", "{{.Host.OCIRuntime.Path}}"])) ?? "runc" }

  func cdiSupport() throws -> CDISupport {
    guard let version = ProgramVersion(in: try run(["--version"])) else { throw StorageError("podman has no version") }
    return version >= ProgramVersion(5, 1) ? .current : .onlyVersion5
  }

  func pullCommand(for image: String, login: RegistryLogin?, staging: String) throws -> PullCommand {
    let passwords = staging + "/passwords.json"
    try WholeFile.replace(passwords, with: login?.configuration(for: image) ?? "{}")
    // Other transports than a registry's would read the machine's files.
    let pull = ["pull", "--quiet", "--authfile", passwords, "docker://\(image)"]
    return PullCommand(
      words: ["env", "TMPDIR=\(staging)", command.program] + command.options + pull, stagingFolders: [staging],
      imageFolder: try run(["info", "--format", "{{.Store.GraphRoot}}"]))
  }

  func files(heldBy holder: String, _ cancellation: Program.Cancellation) throws -> String {
    try run(["mount", holder])
  }

  /// The files go with their holder.
  func removeUnusedFiles() {}

  func start(_ wanted: ContainerPlan, secure: (pid_t) throws -> Void) throws {
    let plan = try wanted.ids.map { try MountStage(of: wanted.name).prepare(for: wanted, ids: $0) } ?? wanted
    var own = [
      "--hostname", plan.hostname, "--network", plan.network, "--no-hosts", "--http-proxy=false",
      "--log-driver", "k8s-file",
    ]
    own += plan.ids?.podmanOptions ?? []
    if plan.blocksNamespaces {
      let profile = LeaseFolder(of: plan.lease, in: storage).path + "/seccomp.json"
      try SeccompProfile.write(to: profile)
      own += ["--security-opt", "seccomp=\(profile)"]
    }
    if plan.network != "none" { own += ["--dns", "none"] }
    // Under AppArmor this option stacks the container's profile with the runtime's, which is reported to block networking
    // and signals on Ubuntu 24.04. The root and /workspace are mounted nosuid in any case.
    let hasAppArmor = WholeFile.kernelText("/sys/module/apparmor/parameters/enabled") == "Y"
    if !hasAppArmor { own += ContainerPlan.noNewPrivileges }
    try run(["create"] + own + plan.options + ["--rootfs", plan.root] + ContainerPlan.firstProcess)
    try run(["init", plan.name])
    let process = try process(of: plan.name)
    // The pipes of the log belong to the host's root, so the container could not open /dev/stdout.
    for output in [STDOUT_FILENO, STDERR_FILENO] { try plan.ids?.own("/proc/\(process)/fd/\(output)") }
    try secure(process)
    try run(["start", plan.name])
  }

  func restoreNetwork(of name: String) throws { try run(["network", "reload", name]) }

  func remove(_ name: String) throws {
    try run(["rm", "--force", "--time", "0", "--volumes", "--ignore", name])
    try MountStage(of: name).remove()
  }
}
