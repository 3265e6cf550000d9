import Files
import Foundation
import Programs
import Running
import Store
import SystemPackage

/// A subcommand of this program that runs detached from the terminal and from the node, at most once for its folder.
package struct BackgroundCommand: Sendable {
  private let arguments: [String]
  private let folder: String

  init(_ words: [String], lockedIn folder: String, for directory: DataDirectory) {
    arguments = words + ["--data", directory.path]
    self.folder = folder
  }

  package var isRunning: Bool {
    do { _ = try DirectoryLock(directory: folder) } catch {
      if case .held = error { return true }
    }
    return false
  }

  /// While it runs, when it has taken its lock.
  var startTime: ComputerTime? { FileVersion(of: folder + "/lock").map { ComputerTime($0.modifiedMs) } }

  /// Tells the lock that is at its path now from any that was there before; nil if there is none.
  package var lockIdentity: [UInt64]? {
    Stat(of: folder + "/lock").map { [UInt64($0.deviceID.rawValue), UInt64($0.inode.rawValue)] }
  }

  /// Starts the command, unless it is running.
  package func start() throws {
    guard !isRunning else { return }
    try Program.run("setsid", ["--fork", Program.ownPath] + arguments)
  }

  /// Runs the command's work in this process.
  ///
  /// - Returns: false if another process is doing that.
  @discardableResult
  package func runIfAlone(_ work: () async throws -> Void) async throws -> Bool {
    try Folder.create(folder)
    // `isRunning` holds the lock for a moment, and so does a previous process that is still exiting.
    for _ in 0..<10 {
      if let lock = try? DirectoryLock(directory: folder) {
        defer { withExtendedLifetime(lock) {} }
        try await work()
        return true
      }
      try await Task.sleep(for: .milliseconds(50))
    }
    return false
  }
}
