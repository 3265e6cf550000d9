import NodeFiles
import Running

/// Carries out a core's effects, and decides nothing.
protocol Runner: Actor {
  associatedtype Core: RunnerCore

  /// - Returns: the effect's result, if it has one.
  func perform(_ effect: Core.Event.Effect) async throws -> Core.Event?
}

extension Runner {
  /// Runs a core until it is finished.
  @discardableResult
  func drive(_ core: Core) async -> Core { await Driver(core, with: self).run() }

  fileprivate func result(of effect: Core.Event.Effect) async -> Core.Event? {
    do { return try await perform(effect) } catch { return .failed(effect, reason: "\(error)") }
  }
}

/// Gives a core its ticks and the results of its effects, one at a time.
private actor Driver<Performer: Runner> {
  private typealias Event = Performer.Core.Event
  private typealias Lane = Event.Effect.Lane

  private enum Wake {
    case tick
    /// The number tells an effect from one that was cancelled in the same lane.
    case finished(Lane, number: Int, Event?)
  }

  private let runner: Performer
  private let wakes = AsyncStream<Wake>.makeStream()
  private var core: Performer.Core
  private var background: [Lane: (number: Int, task: Task<Void, Never>)] = [:]
  private var backgroundCount = 0

  init(_ core: Performer.Core, with runner: Performer) {
    self.core = core
    self.runner = runner
  }

  func run() async -> Performer.Core {
    wakes.continuation.yield(.tick)
    for await wake in wakes.stream {
      switch wake {
      case .tick:
        await deliver(.tick)
        Task {
          try await Task.sleep(for: .milliseconds(Performer.Core.tickMs))
          wakes.continuation.yield(.tick)
        }
      case .finished(let lane, let number, let result):
        guard background[lane]?.number == number else { continue }
        background[lane] = nil
        if let result { await deliver(result) }
      }
      if core.isFinished { break }
    }
    return core
  }

  private func deliver(_ first: Event) async {
    var events = [first]
    while !events.isEmpty {
      var effects: [Event.Effect] = []
      core.handle(events.removeFirst(), now: .now, into: &effects)
      for effect in effects {
        switch effect.scheduling {
        case .inOrder: if let result = await runner.result(of: effect) { events.append(result) }
        case .background(let lane): begin(effect, in: lane)
        case .cancelling(let lane): await cancel(lane)
        }
      }
    }
  }

  private func begin(_ effect: Event.Effect, in lane: Lane) {
    backgroundCount += 1
    let number = backgroundCount
    let task = Task {
      let result = await runner.result(of: effect)
      wakes.continuation.yield(.finished(lane, number: number, result))
    }
    background[lane] = (number, task)
  }

  /// Waits for the effect to end, so that two copies never write to the same folder.
  private func cancel(_ lane: Lane) async {
    let task = background.removeValue(forKey: lane)?.task
    task?.cancel()
    await task?.value
  }
}
