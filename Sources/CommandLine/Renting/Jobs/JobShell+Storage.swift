import CommandSupport
import Foundation
import Jobs
import Keeping
import Workspaces

/// A job's named storage, which is restored and saved like a workspace.
extension JobShell {
  func restore(_ storage: Bucket) async throws {
    defer { unlink(progressFile) }
    do {
      try await storage.mirror.restore(to: remote(of: storage), .exactly, log: progressFile)
    } catch TransferError.machineFull {
      throw CommandFailure.rentersFault("\(storage.url) does not fit on the machine's disk. Ask for more with --disk")
    } catch let error as TransferError {
      throw CommandFailure("\(storage.url) cannot be restored: \(error)")
    }
  }

  func save(_ storage: Bucket, showsProgress: Bool) async throws {
    let log = folder.file(showsProgress ? "progress" : "storage-progress")
    defer { unlink(log) }
    let plan: FetchPlan
    do {
      do {
        plan = try await storage.mirror.save(from: remote(of: storage), log: log)
      } catch TransferError.emptied {
        // The task may still have written something there.
        plan = try await storage.mirror.save(from: remote(of: storage), requiresMarker: false, log: log)
      }
    } catch {
      try Task.checkCancellation()
      throw CommandFailure("\(storage.url) cannot be saved: \(error)")
    }
    try requireAll(of: plan, room: nil)
  }

  private func remote(of storage: Bucket) -> RemoteFolder {
    let path = places.folder(of: storage)
    return RemoteFolder(
      shell: RemoteFolder.shell(configuredIn: folder.file("ssh_config")), host: host, rsync: TaskPlaces.rsync,
      path: path,
      marker: "\(path).restored-\(job.id)-\(job.machines.count)-\(rank)")
  }
}

extension Bucket {
  /// The local folder, with its history in a hidden folder next to it.
  fileprivate var mirror: Mirror {
    let url = URL(fileURLWithPath: location)
    return Mirror(files: location, records: "\(url.deletingLastPathComponent().path)/.\(url.lastPathComponent)")
  }
}
