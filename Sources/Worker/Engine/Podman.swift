import Foundation
import Programs

/// Podman, which runs a container in any folder and can pause between making its network and starting it.
struct Podman: ContainerEngine {
  var runtime: String?
  var storage: String

  var command: (program: String, options: [String]) { ("podman", runtime.map { ["--runtime", $0] } ?? []) }
  var hasCDI: Bool { true }

  func pull(_ image: String, _ cancellation: Program.Cancellation) throws {
    let passwords = storage + "/no-passwords.json"
    try "{}".write(toFile: passwords, atomically: true, encoding: .utf8)
    // Other transports than a registry's would read the machine's files.
    try fill(
      run(["info", "--format", "{{.Store.GraphRoot}}"]),
      by: ["pull", "--quiet", "--authfile", passwords, "docker://\(image)"], cancellation)
  }

  func files(heldBy holder: String, _ cancellation: Program.Cancellation) throws -> String {
    try run(["mount", holder])
  }

  /// The files go with their holder.
  func removeUnusedFiles() {}

  func start(_ plan: ContainerPlan, secure: (pid_t) throws -> Void) throws {
    let own = [
      "--hostname", plan.hostname, "--network", plan.network, "--no-hosts", "--http-proxy=false",
      "--log-driver", "k8s-file",
    ]
    let names = plan.network == "none" ? [] : ["--dns", "none"]
    try run(["create"] + own + names + plan.options + ["--rootfs", plan.root] + ContainerPlan.firstProcess)
    try run(["init", plan.name])
    guard let process = process(of: plan.name) else { throw StorageError("the container has no process") }
    try secure(process)
    try run(["start", plan.name])
  }

  func remove(_ name: String) throws { try run(["rm", "--force", "--time", "0", "--volumes", "--ignore", name]) }
}
