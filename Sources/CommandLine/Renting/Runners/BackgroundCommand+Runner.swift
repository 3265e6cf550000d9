import Foundation
import NodeFiles

extension BackgroundCommand {
  /// Runs the work unless another process does, and exits as soon as its folder is moved or removed.
  ///
  /// A restore puts a new folder with a new lock at the same path. Two runners would then write the same files.
  func runAsOnlyRunner(_ work: () async throws -> Void) async throws {
    try await runIfAlone {
      let held = lockIdentity
      let watch = Task {
        while lockIdentity == held { try await Task.sleep(for: .milliseconds(250)) }
        // A runner may be killed at any moment, whereas unwinding could write to the new folder.
        _exit(0)
      }
      defer { watch.cancel() }
      try await work()
    }
  }
}
