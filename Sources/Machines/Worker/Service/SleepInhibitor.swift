import Foundation
import Programs
import Synchronization

/// Keeps the machine from suspending, as desktops do when nobody touches them.
final class SleepInhibitor: Sendable {
  private static let command: [String] = ["--what=sleep", "--who=p2pnode", "--why=A GPU is rented out", "cat"]

  /// The lock lasts until this pipe closes, so it does not outlive the worker.
  private let held: Mutex<Pipe?> = Mutex(nil)
  private let program: String? = access("/run/systemd/system", F_OK) == 0 ? Program.find("systemd-inhibit") : nil

  func setActive(_ isActive: Bool, log: (String) -> Void) {
    guard let program, held.withLock({ $0 != nil }) != isActive else { return }
    guard isActive else { return held.withLock { try? $0.take()?.fileHandleForWriting.close() } }
    let pipe = Pipe()
    held.withLock { $0 = pipe }
    let streams = [pipe.fileHandleForReading.fileDescriptor, STDERR_FILENO, STDERR_FILENO]
    switch Program.spawn(program, Self.command, streams: streams) {
    case .success(let child): Thread.detachNewThread { _ = ProcessExit.reap(child) }
    case .failure(let error): log("the machine cannot be kept awake: \(error.localizedDescription)")
    }
  }
}
