import Foundation

/// A lease's own file system, in a file: everything that the lease writes is on it, and when it is full it is full.
///
/// Its blocks are reserved when it is made, so that no lease takes another's.
struct LeaseDisk: Sendable {
  let folder: LeaseFolder

  /// Makes the file system unless there is one, and mounts it unless it is mounted.
  func attach(bytes: Int64) throws {
    try folder.make(folder.disk)
    if !FileManager.default.fileExists(atPath: folder.diskImage) { try format(bytes: bytes) }
    if !Self.isMounted(folder.disk) {
      // The kernel must not see the same file through two devices.
      let device = try Program.run("losetup", ["--find", "--show", "--nooverlap", folder.diskImage])
        .trimmingCharacters(in: .whitespacesAndNewlines)
      guard mount(device, folder.disk, "ext4", Self.flags, nil) == 0 else { throw StorageError(errno: errno, device) }
    }
    try folder.make(folder.workspace)
  }

  private static let flags = UInt(MS_NODEV | MS_NOSUID | MS_NOATIME)

  private func format(bytes: Int64) throws {
    let unfinished = folder.diskImage + ".new"
    let file = open(unfinished, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw StorageError(errno: errno, unfinished) }
    let problem = posix_fallocate(file, 0, off_t(bytes))
    close(file)
    guard problem == 0 else {
      unlink(unfinished)
      throw StorageError("the lease's disk of \(bytes >> 20) MiB: \(String(cString: strerror(problem)))")
    }
    try Program.run(
      "mkfs.ext4",
      ["-q", "-F", "-m", "0", "-E", "nodiscard,lazy_itable_init=1,lazy_journal_init=1", unfinished],
      within: .seconds(300))
    guard rename(unfinished, folder.diskImage) == 0 else { throw StorageError(errno: errno, folder.diskImage) }
  }

  /// The file that holds the space which ``release()`` frees. The container does not see it.
  private var reserved: String { folder.disk + "/reserved" }

  /// Frees some space for what a container writes at its start.
  func release() { unlink(reserved) }

  /// Takes the space for the next start. Where the renter was faster there is none, and nothing is lost but the way back
  /// into a container that starts again with a full disk.
  func reserve() {
    let file = open(reserved, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard file >= 0 else { return }
    _ = posix_fallocate(file, 0, 8 << 20)
    close(file)
  }

  /// Takes the container's root away from its image, which can then be removed.
  func detachRoot() throws { try Self.unmount(folder.root) }

  /// Puts what the container changes on top of its image, unless it is there.
  ///
  /// - Parameter isNew: whether changes from before are removed.
  func mountRoot(on image: String, isNew: Bool) throws {
    guard !Self.isMounted(folder.root) else { return }
    if isNew { try Program.run("rm", ["-rf", "--one-file-system", folder.changes], within: .seconds(600)) }
    for path in [folder.root, folder.changes + "/upper", folder.changes + "/work"] { try folder.make(path) }
    chmod(folder.changes + "/upper", 0o755)
    let options = "lowerdir=\(image),upperdir=\(folder.changes)/upper,workdir=\(folder.changes)/work"
    guard mount("overlay", folder.root, "overlay", Self.flags, options) == 0 else {
      throw StorageError(errno: errno, "the container's root")
    }
  }

  /// Unmounts and removes everything of the lease.
  func wipe() throws {
    folder.giveUp()
    try Self.unmount(folder.root)
    try Self.unmount(folder.disk)
    let devices = try Program.run("losetup", ["--noheadings", "--output", "NAME", "--associated", folder.diskImage])
    for device in devices.split(whereSeparator: \.isWhitespace) {
      try Program.run("losetup", ["--detach", String(device)])
    }
    try Program.run("rm", ["-rf", "--one-file-system", folder.path], within: .seconds(600))
  }

  private static func unmount(_ path: String) throws {
    while isMounted(path) {
      guard umount2(path, 0) == 0 else { throw StorageError(errno: errno, "unmounting \(path)") }
    }
  }

  /// Whether something is mounted at `path`.
  static func isMounted(_ path: String) -> Bool {
    guard let mounts = try? String(contentsOfFile: "/proc/self/mountinfo", encoding: .utf8) else { return false }
    let wanted = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    return mounts.split(separator: "\n").contains { line in
      line.split(separator: " ").dropFirst(4).first.map { unescaped($0) } == wanted
    }
  }

  /// A path as the kernel writes it: blanks are octal numbers.
  private static func unescaped(_ text: Substring) -> String {
    text.replacingOccurrences(of: "\\040", with: " ").replacingOccurrences(of: "\\134", with: "\\")
  }
}
