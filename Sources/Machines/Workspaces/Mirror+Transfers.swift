import Foundation
import Keeping
import Programs

/// How a mirror's files travel.
extension Mirror {
  /// Links are stored in a form that leads nowhere on this computer, and are sent back as they were.
  private static let preserving: [String] = ["--links", "--hard-links", "--sparse", "--perms", "--munge-links"]

  func send(to remote: RemoteFolder, _ manner: Restoring, without withheld: [String], log: String)
    async throws(TransferError)
  {
    let extra: [String] =
      switch manner {
      case .once: []
      case .exactly: ["--delete"]
      case .keepingNewer: ["--update", "--backup", "--suffix=.before-restore"]
      }
    let command = (manner == .once ? remote.refusingMarker : "") + remote.restoringCommand
    let options = ["--recursive"] + extra + remote.excluded.map { "--exclude=\($0)" }
    do {
      try await remote.transfer(running: command, log: log)
        .send(Self.preserving + options + [files + "/"], to: remote.path + "/", without: withheld)
    } catch {
      guard !error.errorOutput.contains(RemoteFolder.presentMarker) else { return }
      throw error.errorOutput.contains("No space left") ? .machineFull : .failed(error.firstMessage)
    }
  }

  /// What a save would take now.
  package func planSave(from remote: RemoteFolder) async throws(TransferError) -> FetchPlan {
    try await plan(remote, guardedBy: "").plan
  }

  /// Fills the empty incoming folder. Files that are here already are linked, and what does not fit keeps its last copy.
  func receive(from remote: RemoteFolder, requiresMarker: Bool, log: String) async throws -> FetchPlan {
    let guarding = requiresMarker ? remote.requiringMarker : ""
    let fetch = try await plan(remote, guardedBy: guarding)
    let snapshots = remote.snapshotsDatabases ? DatabaseSnapshots() : nil
    let rsync = snapshots?.command(around: remote.rsync, in: remote.path) ?? remote.rsync
    var options = ["--partial"] + [interrupted, files].filter(exists).map { "--link-dest=\($0)" }
    if let snapshots { options.append("--include=/\(snapshots.folderName)") }
    do {
      try await remote.transfer(running: guarding + rsync, log: log).receive(fetch, into: incoming, options: options)
    } catch {
      if error == .exceededLimit { try? Program.remove(incoming) }
      throw error
    }
    do { try snapshots?.install(in: incoming) } catch { throw TransferError.failed(error.localizedDescription) }

    try await linkPresentFiles(matching: fetch.plan.remainder.map(\.pattern))
    return fetch.plan
  }

  /// Adds present files to the incoming folder, unless it has their names already.
  func linkPresentFiles(matching patterns: [String]) async throws {
    guard !patterns.isEmpty else { return }
    let rules = ["+ */"] + patterns.map { "+ " + $0 } + ["- *"]
    let linking = ["rsync", "--archive", "--ignore-existing", "--prune-empty-dirs", "--link-dest=\(files)"]
    _ = try await BackgroundProgram.run(
      linking + ["--exclude-from=-", files + "/", incoming], input: Array(rules.joined(separator: "\n").utf8))
  }

  private func plan(_ remote: RemoteFolder, guardedBy guarding: String) async throws(TransferError)
    -> Transfer.PlannedFetch
  {
    let bases = [interrupted, files].filter(exists)
    var request = Transfer.Request(from: remote.savedPath ?? remote.path, to: files)
    // Nothing may run with the owner's rights, and the owner has to be able to read and remove everything.
    request.options = Self.preserving + ["--chmod=Fug-s,Fu+r,Du+rwx"]
    request.excluded = remote.excluded + remote.unsaved
    request.limit = remote.maximumBytes.map { bytes in
      Transfer.Limit(bytes: bytes) { Program.usedBytes(in: bases + [incoming]) }
    }
    let arrived = exists(interrupted) ? ["--compare-dest=\(interrupted)"] : []
    return try await remote.transfer(running: guarding + remote.rsync, log: nil)
      .plan(request, options: arrived) { path in bases.map { "\($0)/\(path)" } }
  }
}
