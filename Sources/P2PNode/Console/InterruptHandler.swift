import CommandSupport
import Dispatch
import Foundation
import Synchronization

/// Makes ^C cancel the running command instead of ending the process.
final class InterruptHandler: Sendable {
  private let running = Mutex<Task<CommandResult, Never>?>(nil)
  // Dispatch's types are not marked Sendable. The source never changes, and its functions may be called from any
  // thread.
  private nonisolated(unsafe) let source: any DispatchSourceSignal

  init() {
    // A dispatch source also sees an ignored signal, and ignoring it keeps the process from ending.
    signal(SIGINT, SIG_IGN)
    source = DispatchSource.makeSignalSource(signal: SIGINT, queue: .global())
    source.setEventHandler { [weak self] in self?.cancel() }
    source.activate()
  }

  deinit {
    source.cancel()
    signal(SIGINT, SIG_DFL)
  }

  func run(_ command: @escaping @Sendable () async -> CommandResult) async -> CommandResult {
    let task = Task { await command() }
    running.withLock { $0 = task }
    let result = await task.value
    running.withLock { $0 = nil }
    return result
  }

  private func cancel() { running.withLock { $0?.cancel() } }
}
