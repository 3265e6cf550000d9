import Files
import Foundation
import Programs
import SystemPackage
import WorkerCore

/// A lease's own file system, in a file: everything that the lease writes is on it, and when it is full it is full.
///
/// Its blocks are reserved when it is made, so that no lease takes another's.
struct LeaseDisk: Sendable {
  let folder: LeaseFolder

  /// Makes the file system unless there is one, and mounts it unless it is mounted.
  func attach(bytes: @autoclosure () throws -> Int64) throws {
    try Folder.create(folder.disk)
    if !FileManager.default.fileExists(atPath: folder.diskImage) { try format(bytes: bytes()) }
    if !Self.isMounted(folder.disk) {
      // The kernel must not see the same file through two devices.
      let device = try Program.run("losetup", ["--find", "--show", "--nooverlap", folder.diskImage])
        .trimmingCharacters(in: .whitespacesAndNewlines)
      guard mount(device, folder.disk, "ext4", Self.flags, nil) == 0 else { throw StorageError(errno: errno, device) }
    }
    try Folder.create(folder.workspaceChanges)
    try folder.ids?.own(folder.workspaceChanges)
  }

  /// Takes the blocks again that ``shrink(after:)`` has given back, so that the lease can fill its disk.
  func reserveBlocks() throws {
    guard let bytes, folder.allocatedBytes < bytes else { return }
    let missingBytes = bytes - folder.allocatedBytes
    let file = try FileDescriptor(opening: folder.diskImage, .readWrite)
    defer { file.release() }
    // A failed attempt keeps what it has taken, and would leave the machine without any free space.
    let problem =
      try DiskSpace(at: folder.storage).freeBytes < missingBytes
      ? ENOSPC : posix_fallocate(file.rawValue, 0, off_t(bytes))
    if problem == ENOSPC { throw StartFailure.noDiskSpace(try DiskShortage(of: missingBytes, in: folder.storage)) }
    guard problem == 0 else { throw StorageError(errno: problem, folder.diskImage) }
  }

  /// The size of the file that holds the file system; nil when there is none.
  var bytes: Int64? {
    Stat(of: folder.diskImage)?.size
  }

  private static let flags = UInt(MS_NODEV | MS_NOSUID | MS_NOATIME)

  private func format(bytes: Int64) throws {
    let unfinished = folder.diskImage + ".new"
    let file = try FileDescriptor(opening: unfinished, .readWrite, [.create, .truncate])
    let problem = posix_fallocate(file.rawValue, 0, off_t(bytes))
    file.release()
    guard problem == 0 else {
      unlink(unfinished)
      if problem == ENOSPC { throw StartFailure.noDiskSpace(try DiskShortage(of: bytes, in: folder.storage)) }
      throw StorageError("the lease's disk of \(bytes >> 20) MiB: \(Errno(rawValue: problem))")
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
    guard let file = try? FileDescriptor(opening: reserved, .writeOnly, .create) else { return }
    _ = posix_fallocate(file.rawValue, 0, 8 << 20)
    file.release()
  }

  /// Takes the container's root away from its image, which can then be removed.
  func detachRoot() throws {
    try Self.unmount(folder.workspace)
    try Self.unmount(folder.root)
    try Self.unmount(folder.changes)
  }

  /// Keeps only the renter's files, and gives the machine back the blocks that are not used.
  ///
  /// - Parameter container: the one that has just ended.
  func shrink(after container: MadeContainer?) throws {
    try detachRoot()
    // After a reboot the disk is not mounted yet. One that is damaged must not keep the lease from closing.
    if container != nil, let bytes { try? attach(bytes: bytes) }
    guard Self.isMounted(folder.disk) else { return }
    release()
    try KeptLayer(folder: folder).close(after: container)
    // Where the machine's file system cannot have holes, the blocks stay until a lease needs them.
    _ = try? Program.run("sync", ["--file-system", folder.disk])
    _ = try? Program.run("fstrim", [folder.disk])
  }

  /// Lets the container write a few megabytes of memory instead of the disk, whose blocks are no longer reserved.
  func keepChangesInMemory() throws {
    try Folder.create(folder.changes)
    guard mount("tmpfs", folder.changes, "tmpfs", Self.flags, "size=16m,nr_inodes=4k") == 0 else {
      throw StorageError(errno: errno, folder.changes)
    }
  }

  /// Puts what the container changes on top of its image, unless it is there.
  func mountRoot(on image: String) throws {
    guard !Self.isMounted(folder.root) else { return }

    for path in [folder.root, folder.changes + "/upper", folder.changes + "/work"] { try Folder.create(path) }
    chmod(folder.changes + "/upper", 0o755)
    try folder.ids?.own(folder.changes + "/upper")
    let options = "lowerdir=\(image),upperdir=\(folder.changes)/upper,workdir=\(folder.changes)/work"
    guard mount("overlay", folder.root, "overlay", Self.flags, options) == 0 else {
      throw StorageError(errno: errno, "the container's root")
    }
  }

  /// Puts the renter's files on top of the image's own `/workspace` and home directory, unless they are there. The image's
  /// files take no room, and the renter's files stay when the image changes.
  ///
  /// - Parameter layers: folders of the image, the topmost first.
  func mountWorkspace(on layers: [String]) throws {
    guard !Self.isMounted(folder.workspace) else { return }
    let empty = folder.path + "/empty"
    let work = folder.disk + "/workspace-work"
    for path in [folder.workspace, empty, work] { try Folder.create(path) }
    let lower = (layers + [empty]).joined(separator: ":")
    // The kernel allows other lower layers at the next mount only without these features.
    let features = "index=off,metacopy=off,redirect_dir=off,xino=off"
    let options = "lowerdir=\(lower),upperdir=\(folder.workspaceChanges),workdir=\(work),\(features)"
    guard mount("overlay", folder.workspace, "overlay", Self.flags, options) == 0 else {
      throw StorageError(errno: errno, "the lease's /workspace")
    }
  }

  /// Unmounts and removes everything of the lease.
  func wipe() throws {
    // Freeing the disk matters more than the mark. Without it, a crash now only makes the worker ask its owner.
    try? folder.markDiscarded()
    try detachRoot()
    try Self.unmount(folder.disk)
    let devices = try Program.run("losetup", ["--noheadings", "--output", "NAME", "--associated", folder.diskImage])
    for device in devices.split(whereSeparator: \.isWhitespace) {
      try Program.run("losetup", ["--detach", String(device)])
    }
    // The disk goes before the mark does.
    try WholeFile.remove(folder.diskImage)
    try Program.remove(folder.path)
  }

  private static func unmount(_ path: String) throws {
    while isMounted(path) {
      guard umount2(path, 0) == 0 else { throw StorageError(errno: errno, "unmounting \(path)") }
    }
  }

  /// Whether something is mounted at `path`.
  static func isMounted(_ path: String) -> Bool {
    guard let own = Stat(of: path), let parent = Stat(of: path + "/..") else { return false }
    return own.deviceID != parent.deviceID
  }
}
