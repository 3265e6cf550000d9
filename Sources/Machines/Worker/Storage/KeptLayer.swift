import Files
import Foundation
import Programs
import SystemPackage
import WorkerProtocol

/// What the container of an ended lease has changed of its image. The renter has written it, so no link in it is followed.
struct KeptLayer {
  /// The folder in `/workspace` that gets what was written in the image's working directory.
  private static let workingFilesFolder: String = "from-image"
  private static let olderSuffix: String = ".before-end"

  let folder: LeaseFolder

  private var files: String { folder.changes + "/upper" }
  /// Has the id of the image that the layer belongs on.
  private var mark: String { folder.path + "/layer-image" }

  /// Puts the work in the layer where the renter can fetch it. Only a disk that may be used again keeps the rest, such as
  /// installed packages. The container must be gone, and its root detached.
  ///
  /// - Parameter container: nil if that has been done, or if none has started.
  func close(after container: MadeContainer?) throws {
    if let directory = container?.workingDirectory, ImageDetails.isPlainFolder(directory, in: files) {
      link(files + directory, as: "\(folder.workspaceChanges)/\(Self.workingFilesFolder)")
    }
    if let image = container?.imageId, container?.setup.diskKey != nil {
      // These describe the container that has ended, and its rental.
      let stale = try Folder.names(in: files).filter {
        ["run", "tmp"].contains($0) || $0.hasPrefix(KeptDisk.restoreMarkerPrefix)
      }
      for name in stale { try Program.remove("\(files)/\(name)") }
      try WholeFile.replace(mark, with: image)
    }
    if Stat(ofEntry: mark) == nil { try remove() }
  }

  /// Leaves the layer for a new container if that has the same image. A start that fails gets no second try with it.
  func take(forImage id: String) throws {
    guard try WholeFile.readIfPresent(mark) == Array(id.utf8) else { return try remove() }
    try WholeFile.remove(mark)
  }

  func remove() throws {
    try WholeFile.remove(mark)
    try Program.remove(folder.changes)
  }

  /// Gives plain files a second name. On a full disk some may get none, which must not keep the lease from closing.
  private func link(_ source: String, as target: String) {
    switch Stat(ofEntry: source)?.type {
    case .regular?: linkFile(source, as: target)
    case .directory? where !source.hasSuffix("/__pycache__"):
      let isNew = mkdir(target, 0o755) == 0
      if isNew { try? folder.ids?.own(target) }
      guard Stat(ofEntry: target)?.type == .directory else { return }
      for name in (try? Folder.names(in: source)) ?? [] { link("\(source)/\(name)", as: "\(target)/\(name)") }
      // This removes only a folder that has stayed empty.
      if isNew { rmdir(target) }
    default: break
    }
  }

  /// A copy from an earlier rental is replaced, unless the renter has edited it on this disk. Then the older one is renamed.
  private func linkFile(_ source: String, as target: String) {
    guard let written = Stat(ofEntry: source) else { return }
    var name = target
    if let present = Stat(ofEntry: target) {
      guard present.inode != written.inode else { return }
      let diskStart = Stat(ofEntry: folder.files + "/host-key")?.st_mtim.tv_sec ?? 0
      if present.st_mtim.tv_sec > written.st_mtim.tv_sec {
        name += Self.olderSuffix
      } else if present.st_mtim.tv_sec >= diskStart {
        rename(target, target + Self.olderSuffix)
      }
    }
    unlink(name)
    Glibc.link(source, name)
  }
}
