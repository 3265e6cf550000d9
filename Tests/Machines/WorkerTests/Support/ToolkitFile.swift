/// CDI files in the shapes that `nvidia-ctk cdi generate` writes, after the toolkit's source and its users' reports.
enum ToolkitFile {
  enum Version: CaseIterable {
    /// Keys in alphabetical order, lists without indentation, version 0.5.0.
    case v1_17
    /// The devices first, and variables for hooks.
    case v1_18
    /// From 1.19: device numbers, and `additionalGids`, which makes it version 0.7.0.
    case v1_20
  }

  /// Where Debian has the driver's libraries. No image searches there.
  static let libraries = "/usr/lib/nvidia/current"

  static func text(
    version: Version, gpus: [String], node: (path: String, hostPath: String), hook: String,
    mounts: [(String, String)]
  ) -> String {
    let numbers = ["type: c", "major: 1", "minor: 3", "fileMode: 438", "permissions: rwm", "gid: 44"]
    var device = ["deviceNodes:", "- path: \(node.path)", "  hostPath: \(node.hostPath)"]
    if version == .v1_20 { device += numbers.map { "  " + $0 } + ["additionalGids:", "- 44"] }
    // Each GPU is there under its number and its id.
    let names = gpus.indices.map { "\"\($0)\"" } + gpus + ["all"]
    let devices = ["devices:"] + names.flatMap { ["- name: \($0)", "  containerEdits:"] + device.map { "    " + $0 } }

    var edits = ["env:", "- NVIDIA_VISIBLE_DEVICES=void", "hooks:", "- hookName: createContainer", "  path: \(hook)"]
    edits += ["  args:", "  - nvidia-cdi-hook", "  - chmod", "  - --mode", "  - \"755\""]
    if version != .v1_17 { edits += ["  env:", "  - NVIDIA_CTK_DEBUG=false"] }
    let commands = [
      "create-symlinks, --link, \"libcuda.so.1::\(libraries)/libcuda.so\"",
      "enable-cuda-compat, --host-driver-version=550.54.15", "update-ldcache, --folder, \(libraries)",
    ]
    edits += commands.map { "- {hookName: createContainer, path: \(hook), args: [nvidia-cdi-hook, \($0)]}" }
    edits.append("mounts:")
    for (host, container) in mounts {
      edits += ["- hostPath: \(host)", "  containerPath: \(container)", "  options: [ro, nosuid, nodev, bind]"]
    }
    let shared = ["containerEdits:"] + edits.map { "  " + $0 }
    let kind = ["kind: nvidia.com/gpu"]
    let body = version == .v1_17 ? shared + devices + kind : kind + devices + shared
    return (["---", "cdiVersion: \(version == .v1_20 ? "0.7.0" : "0.5.0")"] + body).joined(separator: "\n") + "\n"
  }
}
