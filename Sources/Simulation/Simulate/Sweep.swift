import ArgumentParser
import Foundation
import Synchronization

/// Runs consecutive seeds on several threads, until all have finished, the time is up or the user presses Ctrl-C.
///
/// It does not wait for the seeds that are running when it stops, because one of them may never end.
final class Sweep<Outcome: Sendable>: Sendable {
  private enum Event {
    case finished(seed: UInt64, Outcome)
    case interrupted
  }

  private struct State {
    var unstarted: Range<UInt64>
    var unreported: Set<UInt64> = []
    var events: [Event] = []
  }

  private let first: UInt64
  private let count: Int
  private let options: SweepOptions
  private let play: @Sendable (UInt64) -> Outcome
  private let state: Mutex<State>
  private let hasEvent = DispatchSemaphore(value: 0)

  init(first: UInt64, count: Int, options: SweepOptions, play: @escaping @Sendable (UInt64) -> Outcome) {
    self.first = first
    self.count = count
    self.options = options
    self.play = play
    state = Mutex(State(unstarted: 0..<UInt64(count)))
  }

  /// Calls `report` on this thread as soon as a seed has finished.
  func run(report: (_ seed: UInt64, Outcome) -> Void) -> SweepEnd {
    let interrupts = DispatchSource.makeSignalSource(signal: SIGINT)
    interrupts.setEventHandler { self.post(.interrupted) }
    signal(SIGINT, SIG_IGN)
    interrupts.activate()
    defer {
      interrupts.cancel()
      signal(SIGINT, SIG_DFL)
    }
    for _ in 0..<min(options.threads, count) { Thread.detachNewThread { self.work() } }

    let deadline: DispatchTime = options.timeLimit.map { .now() + .seconds($0) } ?? .distantFuture
    for finished in 0..<count {
      guard hasEvent.wait(timeout: deadline) == .success else { return stop(.timeLimit, finished: finished) }
      switch state.withLock({ $0.events.removeFirst() }) {
      case .interrupted: return stop(.interrupt, finished: finished)
      case .finished(let seed, let outcome):
        state.withLock { _ = $0.unreported.remove(seed) }
        report(seed, outcome)
        // Output into a pipe or a file is buffered.
        fflush(nil)
      }
    }
    return stop(.completion, finished: count)
  }

  private func work() {
    while let seed = takeSeed() {
      CrashNote.runs(seed)
      post(.finished(seed: seed, play(seed)))
    }
  }

  private func takeSeed() -> UInt64? {
    state.withLock { state in
      guard let offset = state.unstarted.popFirst() else { return nil }
      let seed = first + offset
      state.unreported.insert(seed)
      return seed
    }
  }

  private func post(_ event: Event) {
    state.withLock { $0.events.append(event) }
    hasEvent.signal()
  }

  private func stop(_ cause: SweepEnd.Cause, finished: Int) -> SweepEnd {
    state.withLock { state in
      state.unstarted = 0..<0
      return SweepEnd(cause: cause, finished: finished, unfinished: state.unreported.sorted())
    }
  }
}

/// How a ``Sweep`` has ended.
struct SweepEnd {
  enum Cause { case completion, timeLimit, interrupt }

  let cause: Cause
  let finished: Int
  /// The seeds that were running.
  let unfinished: [UInt64]

  var jsonFields: String { #""cut":\#(cause != .completion),"unfinished":\#(unfinished)"# }

  /// Says on standard error if the sweep was cut short.
  func warn() {
    guard cause != .completion else { return }
    let reason = cause == .timeLimit ? "at the time limit" : "by Ctrl-C"
    let seeds = unfinished.isEmpty ? "none" : unfinished.map(String.init).joined(separator: ", ")
    FileHandle.standardError.write(Data("stopped \(reason); unfinished seeds: \(seeds)\n".utf8))
  }

  /// A sweep that has finished no seed has shown nothing, so it fails too.
  func exitCode(isBroken: Bool) -> ExitCode {
    if isBroken { return .failure }
    if cause == .interrupt { return ExitCode(128 + SIGINT) }
    return finished > 0 ? .success : .failure
  }
}
