import CommandSupport
import Files
import Foundation
import Jobs
import NodeCrypto
import NodeFiles
import Programs
import Workspaces

/// A folder with copies of a task's local files, so that it runs what was launched however much later it starts.
protocol SnapshotFolder {
  var directory: DataDirectory { get }
  /// Other folders that may have copies of the same files.
  var siblings: [Self] { get }
  func file(_ name: String) -> String
}

extension JobFolder: SnapshotFolder {
  /// Without them, a snapshot only takes more space.
  var siblings: [JobFolder] { ((try? Self.all(in: directory)) ?? []).filter { $0.id != id } }
}

extension SnapshotFolder {
  /// rsync's exit status when a file has vanished during the copy, as temporary ones do.
  private static var vanishedStatus: Int32 { 24 }
  private static var longestCopy: Duration { .seconds(86_400) }
  /// How many other jobs are searched for a file that need not be stored again. rsync allows 20.
  private static var mostEarlierSnapshots: Int { 10 }
  private static var longestUploadList: Int { 1 << 30 }

  /// Where the copy of a mount's source is.
  func snapshot(of mount: JobTask.Mount) -> String {
    snapshotFolder(of: mount) + "/" + URL(fileURLWithPath: mount.source).lastPathComponent
  }

  private func snapshotFolder(of mount: JobTask.Mount) -> String {
    let key: Digest = Blake2b.hash(Array(mount.source.utf8))
    return file("private/files/\(key.short(16))")
  }

  /// Copies the sources, unless that has been done. A file that another job has too becomes a hard link to its copy.
  ///
  /// - Parameter upload: it has the sources, which are then moved.
  func captureFiles(of task: JobTask, from upload: Upload? = nil) throws {
    guard LocalFiles.status(file("uploads")) == nil else { return }
    var targets: [String] = []
    for mount in task.mounts {
      let files: LocalFiles
      if let path = upload?.path(of: mount) {
        try Folder.create(snapshotFolder(of: mount))
        // Two mounts may have the same source.
        if LocalFiles.status(snapshot(of: mount)) == nil {
          try FileManager.default.moveItem(atPath: path, toPath: snapshot(of: mount))
        }
        files = try LocalFiles(uploaded: snapshot(of: mount))
      } else {
        files = try LocalFiles(mount.source, without: directory.path)
        try capture(files, of: mount)
      }
      let copy = snapshot(of: mount)
      for path in files.names?.map({ "\(copy)/\($0)" }) ?? [copy] { try WindowsScripts.convertCopy(at: path) }
      targets += files.names?.map { "\(mount.target)/\($0)" } ?? []
    }
    try WholeFile.replace(file("uploads"), with: targets.joined(separator: "\0"))
  }

  /// Takes another folder's copies as hard links, instead of copying the sources.
  func shareFiles(of other: some SnapshotFolder) throws {
    try Folder.create(file("private"))
    if LocalFiles.status(other.file("private/files")) != nil {
      try Program.run("cp", ["-alf", other.file("private/files"), file("private")], within: Self.longestCopy)
    }
    try WholeFile.replace(file("uploads"), with: WholeFile.read(other.file("uploads"), limit: Self.longestUploadList))
  }

  /// The files of its folders, each in the form of a mount's target. A job of an earlier version has none.
  func uploads() throws -> Set<String> {
    let list = try WholeFile.readIfPresent(file("uploads"), limit: Self.longestUploadList) ?? []
    return Set(list.split(separator: 0).map { String(decoding: $0, as: UTF8.self) })
  }

  private func capture(_ files: LocalFiles, of mount: JobTask.Mount) throws {
    func target(in job: Self) -> String {
      files.names == nil ? job.snapshotFolder(of: mount) : job.snapshot(of: mount)
    }
    var arguments = ["--links", "--perms", "--times", "--modify-window=-1", "--sparse"]
    let others = siblings.filter { LocalFiles.status(target(in: $0)) != nil }
    let latest = others.map { (job: $0, capturedAt: $0.capturedAt) }.sorted { $0.capturedAt > $1.capturedAt }
    arguments += latest.prefix(Self.mostEarlierSnapshots).map { "--link-dest=" + target(in: $0.job) }
    if let names = files.names {
      try WholeFile.replace(file("private/names"), with: names.map { $0 + "\0" }.joined())
      arguments += ["--from0", "--files-from", file("private/names")]
    }
    let source = files.names == nil ? mount.source : mount.source + "/"
    try Folder.create(target(in: self))
    do {
      try Program.run("rsync", arguments + [source, target(in: self) + "/"], within: Self.longestCopy)
    } catch {
      guard error.status != Self.vanishedStatus else { return }
      throw CommandFailure("cannot copy \(mount.source) into \(directory.path): \(error.firstMessage)")
    }
  }

  private var capturedAt: Date {
    let attributes = try? FileManager.default.attributesOfItem(atPath: file("uploads"))
    return attributes?[.modificationDate] as? Date ?? .distantPast
  }
}
