import Foundation
import Jobs
import NodeProcesses
import Workspaces

/// Restoring and saving a workspace. The floor is `rsync -a` of the same files through the same nodes.
extension StreamsSection {
  private static let smallFilesPerMiB = 8
  private static let smallFileBytes = 16 << 10

  func measureWorkspace(on lease: String, of renter: Subject, in laboratory: Laboratory) async throws -> [Row] {
    let shell = "\(options.nodeProgram) ssh --data \(renter.directory)"
    let log = laboratory.path("workspace.log")
    func plainCopy(from source: String, to target: String) async throws {
      let words = ["rsync", "-a", "--rsh", shell, "--rsync-path", TaskPlaces.rsync, source + "/", target + "/"]
      try await ChildProcess.run(words, within: .seconds(600))
    }

    let original = Mirror(files: laboratory.path("original/files"), records: laboratory.path("original"))
    try writeFiles(to: original.files)
    var restores = Series()
    var uploads = Series()
    var saves = Series()
    var downloads = Series()
    for run in 1...options.runs {
      let remote = RemoteFolder(
        shell: shell, host: lease, rsync: TaskPlaces.rsync, path: "/workspace/mirrored", marker: "/workspace/marker")
      let plain = "\(lease):/workspace/plain"
      let copies = laboratory.path("copies\(run)")
      let empty = Mirror(files: copies + "/files", records: copies)
      restores.append(try await milliseconds { try await original.restore(to: remote, .once, log: log) })
      uploads.append(try await milliseconds { try await plainCopy(from: original.files, to: plain) })
      saves.append(try await milliseconds { try await empty.save(from: remote, log: log) })
      downloads.append(try await milliseconds { try await plainCopy(from: plain, to: copies + "/plain") })
      try FileManager.default.removeItem(atPath: copies)
      let removal = [options.nodeProgram, "ssh", "--data", renter.directory, lease, "rm -r /workspace/*"]
      try await ChildProcess.run(removal, within: .seconds(600))
    }
    return [
      Row("\(name)/workspace-restore", restores, "ms", floor: uploads, goal: .atMost(1.5)),
      Row("\(name)/workspace-save", saves, "ms", floor: downloads, goal: .atMost(1.5)),
    ]
  }

  /// A checkpoint, and the many small files of a virtual environment. Zeros would be stored as holes.
  private func writeFiles(to folder: String) throws {
    let mebibytes = max(1, options.scale.streamedMiB / 8)
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try Data(repeating: 1, count: mebibytes << 20).write(to: URL(fileURLWithPath: folder + "/checkpoint"))
    for number in 0..<mebibytes * Self.smallFilesPerMiB {
      try Data(repeating: 1, count: Self.smallFileBytes).write(to: URL(fileURLWithPath: "\(folder)/module\(number).py"))
    }
  }

  private func milliseconds(_ body: () async throws -> Void) async throws -> Double {
    let start = Stopwatch.now()
    try await body()
    return Double(Stopwatch.now() - start) / 1e6
  }
}
