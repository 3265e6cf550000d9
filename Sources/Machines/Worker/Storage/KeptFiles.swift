import Files
import Foundation
import Programs
import WorkerCore
import WorkerProtocol

/// The `/workspace` of an ended lease. The renter has written it, so no link in it is followed.
struct KeptFiles {
  private static let maximumListBytes: Int = 16_384
  /// Whatever is listed more deeply keeps its ancestor at this depth.
  private static let maximumDepth: Int = 16

  let folder: LeaseFolder

  private var list: String { "\(folder.workspaceChanges)/\(WorkerStream.keepList)" }
  private var reducedMark: String { folder.path + "/reduced" }

  var contents: DiskShortage.Contents {
    if Self.type(of: reducedMark) != nil { return .reduced }
    return Self.type(of: list) == S_IFREG ? .reducible : .plain
  }

  /// Removes all but the listed paths. No container of the lease may be running.
  func reduce() throws {
    let hasList = contents == .reducible
    // First, so that a lease whose files cannot be reduced is wiped the next time.
    try WholeFile.replace(reducedMark, with: [])
    guard hasList else { return }
    let lines = String(decoding: try WholeFile.read(list, limit: Self.maximumListBytes), as: UTF8.self).split(
      separator: "\n")
    let paths = (lines + [".ssh"]).map { $0.split(separator: "/").filter { $0 != "." }.prefix(Self.maximumDepth) }
    try Self.remove(in: folder.workspaceChanges, allBut: paths)
  }

  /// Prepares the files for a new rental of the same workspace.
  func handOver() throws {
    let disk = LeaseDisk(folder: folder)
    try disk.detachRoot()
    try disk.reserveBlocks()
    try disk.attach(bytes: disk.bytes ?? 0)
    disk.release()
    // It would end the new lease as soon as the renter's node is off.
    try Program.remove("\(folder.workspaceChanges)/\(WorkerStream.doneMarker)")
    let marker = "\(folder.workspaceChanges)/\(KeptDisk.marker)"
    try Program.remove(marker)
    guard mknod(marker, S_IFREG | 0o644, 0) == 0 else { throw StorageError(errno: errno, marker) }
    try folder.ids?.own(marker)
    try WholeFile.remove(reducedMark)
  }

  private static func remove(in folder: String, allBut paths: [ArraySlice<Substring>]) throws {
    guard !paths.contains(where: \.isEmpty), type(of: folder) == S_IFDIR else { return }
    for name in try Folder.names(in: folder) {
      let path = "\(folder)/\(name)"
      let inside = paths.filter { fnmatch(String($0[$0.startIndex]), name, 0) == 0 }.map { $0.dropFirst() }
      if !inside.isEmpty {
        try remove(in: path, allBut: inside)
      } else if unlink(path) != 0 {
        try Program.remove(path)
      }
    }
  }

  private static func type(of path: String) -> mode_t? {
    var status = stat()
    return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
  }
}

extension DiskShortage {
  /// What a worker's storage lacks for a disk of this size.
  init(of bytes: Int64, in storage: String) throws {
    let holdings = try LeaseFolder.all(in: storage).map { folder in
      (folder.id, Holding(bytes: folder.allocatedBytes, contents: KeptFiles(folder: folder).contents))
    }
    let missingBytes = bytes - (try DiskSpace(at: storage).freeBytes)
    self.init(missingBytes: missingBytes, holdings: Dictionary(uniqueKeysWithValues: holdings))
  }
}
