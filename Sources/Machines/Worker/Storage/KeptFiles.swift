import Files
import Foundation
import Programs
import SystemPackage
import WorkerCore
import WorkerProtocol

/// The `/workspace` of an ended lease. The renter has written it, so no link in it is followed.
struct KeptFiles {
  private static let maximumListBytes: Int = 16_384
  /// Whatever is listed more deeply keeps its ancestor at this depth.
  private static let maximumDepth: Int = 16
  /// Measuring more entries than this would keep a new lease waiting, so all of them go.
  private static let mostMeasuredEntries: Int = 1000

  let folder: LeaseFolder

  private var list: String { "\(folder.workspaceChanges)/\(WorkerStream.keepList)" }
  private var reducedMark: String { folder.path + "/reduced" }

  /// Whether only the listed paths are left.
  var isReduced: Bool { Stat(ofEntry: reducedMark) != nil }

  /// Removes the largest files and folders that are not listed, until so much is free. No container of the lease may be
  /// running.
  func reduce(byBytes bytes: Int64) throws {
    // Packages can be installed again, so they go first. The caller asks again if that was not enough.
    guard Stat(ofEntry: folder.changes + "/upper") == nil else { return try KeptLayer(folder: folder).remove() }
    // First, so that a lease whose files cannot be reduced is wiped the next time.
    try WholeFile.replace(reducedMark, with: [])
    let paths = (try listedPaths() + [".ssh", WorkerStream.keepList]).map {
      $0.split(separator: "/").filter { $0 != "." }.prefix(Self.maximumDepth)
    }
    let unlisted = try Self.entries(in: folder.workspaceChanges, allBut: paths)
    // With its marker, the rest would pass for the whole workspace, and a save would delete the renter's copies too.
    let markerPrefix = "\(folder.workspaceChanges)/\(KeptDisk.restoreMarkerPrefix)"
    for marker in unlisted where marker.hasPrefix(markerPrefix) { try Self.remove(marker) }

    guard unlisted.count <= Self.mostMeasuredEntries else { return try unlisted.forEach(Self.remove) }
    let sized = unlisted.map { (path: $0, bytes: Self.usedBytes(at: $0)) }.filter { $0.bytes > 0 }
    var remaining = sized.sorted { ($1.bytes, $0.path) < ($0.bytes, $1.path) }[...]
    var missingBytes = bytes
    while missingBytes > 0, let largest = remaining.popFirst() {
      try Self.remove(largest.path)
      missingBytes -= largest.bytes
    }
    if !remaining.isEmpty { try WholeFile.remove(reducedMark) }
  }

  private func listedPaths() throws -> [String] {
    guard Stat(ofEntry: list)?.type == .regular else { return [] }
    let text = String(decoding: try WholeFile.read(list, limit: Self.maximumListBytes), as: UTF8.self)
    return text.split(separator: "\n").map(String.init)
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

  /// The largest parts of a folder that contain none of the paths.
  private static func entries(in folder: String, allBut paths: [ArraySlice<Substring>]) throws -> [String] {
    guard !paths.contains(where: \.isEmpty), Stat(ofEntry: folder)?.type == .directory else { return [] }
    return try Folder.names(in: folder).flatMap { name in
      let path = "\(folder)/\(name)"
      let inside = paths.filter { fnmatch(String($0[$0.startIndex]), name, 0) == 0 }.map { $0.dropFirst() }
      return inside.isEmpty ? [path] : try entries(in: path, allBut: inside)
    }
  }

  private static func remove(_ path: String) throws {
    if unlink(path) != 0 { try Program.remove(path) }
  }

  private static func usedBytes(at path: String) -> Int64 {
    guard let status = Stat(ofEntry: path) else { return 0 }
    return status.type == .directory ? Program.usedBytes(in: path) : status.sizeAllocated
  }
}

extension DiskShortage {
  /// What a file system needs besides a large file's blocks.
  private static let overheadBytes: Int64 = 16 << 20

  /// What a worker's storage lacks for a disk of this size.
  init(of bytes: Int64, in storage: String) throws {
    // Blocks that were freed a moment ago count as free only once the journal has been written.
    _ = try? Program.run("sync", ["--file-system", storage])
    let holdings = try LeaseFolder.all(in: storage).map { folder in
      (folder.id, Holding(bytes: folder.allocatedBytes, isReduced: KeptFiles(folder: folder).isReduced))
    }
    let missingBytes = bytes + Self.overheadBytes - (try DiskSpace(at: storage).freeBytes)
    self.init(missingBytes: missingBytes, holdings: Dictionary(uniqueKeysWithValues: holdings))
  }
}
