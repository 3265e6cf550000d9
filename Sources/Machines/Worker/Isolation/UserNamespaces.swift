import Files
import Foundation
import Synchronization
import WorkerCore

/// Remembers whether user namespaces work on this machine, and gives each lease its ids.
final class UserNamespaces: Sendable {
  private let storage: String
  /// Leases start on queues of their own, and must not choose the same ids.
  private let turn = Mutex(())

  init(storage: String) { self.storage = storage }

  /// On disk, because a booked lease can start before the first trial after a restart.
  private var proofPath: String { storage + "/user-namespaces-work" }

  /// Whether the GPUs have passed a trial in a user namespace.
  var areProven: Bool { access(proofPath, F_OK) == 0 }

  func setProven(_ isProven: Bool) throws {
    guard isProven != areProven else { return }
    try isProven ? WholeFile.replace(proofPath, with: []) : WholeFile.remove(proofPath)
  }

  /// Gives a lease that has no files yet the lowest free ids, or the host's own. Before Linux 5.19 podman copies an image
  /// for each range, so it pays to use few of them.
  func assignIDs(to folder: LeaseFolder, isMapped: Bool) throws {
    guard isMapped else { return try folder.setIDs(nil) }
    try turn.withLock { _ in
      let others = try LeaseFolder.all(in: storage).filter { $0.id != folder.id }
      let taken = Set(others.compactMap(\.ids))
      // If renters could take all ranges, they could fail the trial, and the next lease would have no namespace.
      let ranges = IDRange.all.dropLast(folder.id.isTrial ? 0 : 1)
      // The files of ended leases then make way, as they do on a full disk.
      guard let free = ranges.first(where: { !taken.contains($0) }) else { throw StartFailure.noRoom }
      try folder.setIDs(free)
    }
  }
}
