import Files
import Foundation
import Programs
import SystemPackage
import WorkerProtocol

/// Docker, which lacks two things that a lease needs.
///
/// It cannot run a container in a folder, and has no limit for its own layers on most file systems. So a container has
/// a read-only image with only the top of the lease's root, and each folder below that is mounted from the lease's disk.
///
/// It cannot pause between making a network and starting what runs in it. So a second container, with nothing of the
/// renter's, holds the network, and the lease joins it behind the firewall.
struct Docker: ContainerEngine {
  var runtime: String?
  var storage: String

  /// An empty folder for its settings keeps the provider's passwords and proxies from renters.
  var command: (program: String, options: [String]) { ("docker", ["--config", storage + "/no-settings"]) }

  /// Has a folder for each unpacked image, named by the image's id.
  private var unpacked: String { storage + "/images" }
  private static let emptyImage = "p2pnode-empty"
  /// Where docker stages layers when it keeps its images in containerd, as new installations do.
  private static let containerdStaging = "/var/lib/containerd/io.containerd.content.v1.content/ingest"

  var defaultRuntime: String { "runc" }

  func cdiSupport() throws -> CDISupport {
    // Versions without CDI lack the field, and a template that names it fails like a daemon that is down.
    let info = try run(["info", "--format", "{{.ServerVersion}} {{json .}}"])
    guard info.first?.isNumber == true else { throw StorageError("docker's daemon does not answer") }
    return info.contains(#""CDISpecDirs":["/"#) ? .current : .none
  }

  func pullCommand(for image: String, login: RegistryLogin?, staging: String) throws -> PullCommand {
    try WholeFile.replace(staging + "/config.json", with: login?.configuration(for: image) ?? "{}")
    let root = try run(["info", "--format", "{{.DockerRootDir}}"])
    return PullCommand(
      words: [command.program, "--config", staging, "pull", "--quiet", image],
      stagingFolders: [root + "/tmp", Self.containerdStaging], imageFolder: root)
  }

  func files(heldBy holder: String, _ cancellation: Program.Cancellation) throws -> String {
    let id = try run(["container", "inspect", "--format", "{{.Image}}", holder]).trimmingPrefix("sha256:")
    let folder = "\(unpacked)/\(id)"
    guard access(folder, F_OK) != 0 else { return folder }
    let work = "\(folder).\(holder)"
    try Program.remove(work)
    defer { try? Program.remove(work) }
    try FileManager.default.createDirectory(
      atPath: work + "/root", withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    // The image may have devices and programs with root's rights: no user of the machine may get at them.
    chmod(unpacked, 0o700)
    // Through a pipe, since an archive in between would be a third copy of the image.
    let unpack = #"set -o pipefail; "$@" | tar --extract --numeric-owner --directory "$0""#
    let export = [command.program] + command.options + ["export", holder]
    try Program.run(
      "bash", ["-c", unpack, work + "/root"] + export, within: .seconds(6 * 3600), cancellation: cancellation
    ) {
      guard let space = try? DiskSpace(at: work), space.freeBytes < space.floorBytes else { return nil }
      return ImagePull.noRoom
    }
    try Program.run("sync", ["--file-system", work], within: .seconds(600))
    // Another lease with the same image may have been faster.
    guard rename(work + "/root", folder) == 0 || errno == ENOTEMPTY else { throw StorageError(errno: errno, folder) }
    return folder
  }

  func removeUnusedFiles() throws {
    let names = try Folder.names(in: unpacked)
    let images = try run(["image", "ls", "--all", "--quiet", "--no-trunc"])
    for name in names where !images.contains(name.prefix { $0 != "." }) { try Program.remove("\(unpacked)/\(name)") }
  }

  func start(_ plan: ContainerPlan, secure: (pid_t) throws -> Void) throws {
    let holder = Self.networkHolder(of: plan.name)
    if try inspect(image: Self.emptyImage) == nil { try makeImage(Self.emptyImage, of: [], in: plan.root) }
    try run(
      ["run", "--detach", "--name", holder, "--hostname", plan.hostname, "--network", plan.network, "--read-only"]
        + ["--cap-drop", "all", "--volume", "\(plan.tools):\(ContainerFiles.tools):ro", Self.emptyImage]
        + ContainerFiles.tool("sleep") + ["infinity"])
    try secure(try process(of: holder))

    let (folders, others) = try top(of: plan.root)
    try makeImage(plan.name, of: others, in: plan.root)
    let own =
      ["--read-only", "--network", "container:\(holder)", "--log-driver", "json-file"] + ContainerPlan.noNewPrivileges
    let covered = Set(plan.mounts.map(\.target))
    var mounts = folders.filter { !covered.contains("/" + $0) }.flatMap { ["--volume", "\(plan.root)/\($0):/\($0)"] }
    // Docker mounts the files of a CDI device first, so the folders above would hide them.
    let driverFiles = Set(plan.gpus.flatMap { $0.driverSetup?.mounts ?? [] })
    mounts += driverFiles.sorted { $0.target < $1.target }.flatMap(\.options)
    let runtime = runtime.map { ["--runtime", $0] } ?? []
    try run(["run", "--detach"] + own + runtime + mounts + plan.options + [plan.name] + ContainerPlan.firstProcess)
  }

  func restoreNetwork(of name: String) throws {
    throw StorageError("docker restores its rules only when it restarts, which restarts its containers")
  }

  func remove(_ name: String) throws {
    try run(["rm", "--force", "--volumes", name, Self.networkHolder(of: name)])
    _ = removeImage(name)
  }

  private static func networkHolder(of name: String) -> String { name + "-network" }

  /// The names at the top of a root. A link never counts as a folder, since the engine would follow it on the machine.
  private func top(of root: String) throws -> (folders: [String], others: [String]) {
    for name in ["etc", "root", "run", "tmp"] { mkdir("\(root)/\(name)", 0o755) }
    var folders: [String] = []
    var others: [String] = []
    for name in try FileManager.default.contentsOfDirectory(atPath: root).sorted() {
      guard !["dev", "proc", "sys", "workspace"].contains(name), !name.utf8.contains(UInt8(ascii: ":")),
        let status = Stat(ofEntry: "\(root)/\(name)")
      else { continue }
      if status.type == .directory { folders.append(name) } else { others.append(name) }
    }
    return (folders, others)
  }

  private func makeImage(_ image: String, of names: [String], in root: String) throws {
    let archive = root + ".tar"
    defer { unlink(archive) }
    try Program.run(
      "tar", ["--create", "--no-recursion", "--file", archive, "--directory", root, "."] + names.map { "./" + $0 })
    try run(["import", archive, image])
  }
}
