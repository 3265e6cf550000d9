import Keeping
import Serving

/// The pure core of a process that looks after a service or a workspace.
protocol RunnerCore {
  associatedtype Event: RunnerEvent

  var isFinished: Bool { get }

  mutating func handle(_ event: Event, now: Int64, into effects: inout [Event.Effect])
}

/// The events that every such core takes.
protocol RunnerEvent {
  associatedtype Effect

  static var tick: Self { get }
  static func failed(_ effect: Effect, reason: String) -> Self
}

/// Carries out a core's effects, and decides nothing.
protocol Runner {
  associatedtype Core: RunnerCore

  /// - Returns: the effect's result, if it has one.
  mutating func perform(_ effect: Core.Event.Effect) async throws -> Core.Event?
}

extension Runner {
  /// Runs a core until it is finished. An effect that fails becomes an event, and does not hold up the others.
  mutating func drive(_ core: inout Core) async throws {
    while true {
      var events: [Core.Event] = [.tick]
      while !events.isEmpty {
        var effects: [Core.Event.Effect] = []
        core.handle(events.removeFirst(), now: CommandInterpreter.systemClock().milliseconds, into: &effects)
        for effect in effects {
          do {
            if let result = try await perform(effect) { events.append(result) }
          } catch {
            events.append(.failed(effect, reason: "\(error)"))
          }
        }
      }
      guard !core.isFinished else { return }
      try await Task.sleep(for: .milliseconds(500))
    }
  }
}

extension KeeperCore: RunnerCore {}
extension KeeperEvent: RunnerEvent {}
extension ServiceCore: RunnerCore {}
extension ServiceEvent: RunnerEvent {}
