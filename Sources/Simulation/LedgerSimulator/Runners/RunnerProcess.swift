import Market
import Running

extension World {
  var computerTime: ComputerTime { ComputerTime(time) }
}

/// What a supervisor sees of a runner.
protocol KillableProcess: AnyObject {
  var isAlive: Bool { get }
  var startTime: ComputerTime { get }

  func kill()
}

/// Drives a runner's core in virtual time, and may kill it between any two effects.
final class RunnerProcess<Core: RunnerCore>: KillableProcess {
  typealias Event = Core.Event
  /// Carries out an effect, and replies once: at once or later.
  typealias Performer = (Event.Effect, _ reply: @escaping (Event?) -> Void) -> Void

  private enum Wake {
    case tick
    case finished(Event.Effect.Lane, number: Int, Event?)
  }

  /// Real runners tick more often, which only shortens their delays.
  private static var tickMs: TimeSpan { 5000 }

  let startTime: ComputerTime
  private(set) var isAlive = true
  private unowned let world: World
  private let perform: Performer
  private let isConsequential: (Event.Effect) -> Bool
  private var core: Core
  private var wakes: [Wake] = []
  private var events: [Event] = []
  private var effects: [Event.Effect] = []
  private var background: [Event.Effect.Lane: Int] = [:]
  private var backgroundCount = 0
  private var awaitsReply = false
  private var isDraining = false

  /// - Parameter isConsequential: the effects around which a crash is made more likely.
  init(_ core: Core, in world: World, isConsequential: @escaping (Event.Effect) -> Bool, perform: @escaping Performer) {
    self.core = core
    self.world = world
    self.perform = perform
    self.isConsequential = isConsequential
    startTime = world.computerTime
    world.after(1) { self.wake(.tick) }
  }

  func kill() { isAlive = false }

  private func wake(_ cause: Wake) {
    wakes.append(cause)
    drain()
  }

  private func drain() {
    guard !isDraining else { return }
    isDraining = true
    defer { isDraining = false }
    while isAlive, !awaitsReply {
      if !effects.isEmpty {
        carryOut(effects.removeFirst())
      } else if !events.isEmpty {
        core.handle(events.removeFirst(), now: world.computerTime, into: &effects)
      } else if core.isFinished {
        kill()
      } else if !wakes.isEmpty {
        take(wakes.removeFirst())
      } else {
        return
      }
    }
  }

  private func take(_ cause: Wake) {
    switch cause {
    case .tick:
      events.append(.tick)
      world.after(Self.tickMs) { self.wake(.tick) }
    case .finished(let lane, let number, let result):
      guard background[lane] == number else { return }
      background[lane] = nil
      if let result { events.append(result) }
    }
  }

  private func carryOut(_ effect: Event.Effect) {
    guard survives(effect) else { return }
    switch effect.scheduling {
    case .cancelling(let lane): background[lane] = nil
    case .background(let lane):
      precondition(background[lane] == nil, "a lane holds one effect at a time")
      backgroundCount += 1
      background[lane] = backgroundCount
      perform(effect) { [number = backgroundCount] in self.wake(.finished(lane, number: number, $0)) }
    case .inOrder:
      awaitsReply = true
      perform(effect) { [self] result in
        guard isAlive, survives(effect) else { return }
        awaitsReply = false
        if let result { events.append(result) }
        drain()
      }
    }
  }

  private func survives(_ effect: Event.Effect) -> Bool {
    guard world.killsRunners, world.happens(oneIn: isConsequential(effect) ? 15 : 2000) else { return true }
    world.count(.runnerKilled)
    kill()
    return false
  }
}
