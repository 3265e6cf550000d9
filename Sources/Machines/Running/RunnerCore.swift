import Market

/// The pure core of a process that looks after a job, a service or a workspace.
///
/// Its driver carries out effects in order, and returns their results before any other event. An effect that fails
/// becomes an event, and does not hold up the others.
package protocol RunnerCore: Sendable {
  associatedtype Event: RunnerEvent

  /// The time between two ticks.
  static var tickMs: TimeSpan { get }

  var isFinished: Bool { get }

  mutating func handle(_ event: Event, now: ComputerTime, into effects: inout [Event.Effect])
}

/// The events that every such core takes.
package protocol RunnerEvent: Sendable {
  associatedtype Effect: RunnerEffect

  static var tick: Self { get }
  static func failed(_ effect: Effect, reason: String) -> Self
}

package protocol RunnerEffect: Sendable {
  associatedtype Lane: Hashable, Sendable = Never

  var scheduling: Scheduling<Lane> { get }
}

/// How an effect is ordered among the others.
package enum Scheduling<Lane: Hashable & Sendable>: Sendable {
  case inOrder
  /// Later effects and events do not wait for it. A lane holds one such effect at a time.
  case background(Lane)
  /// It ends the effect in a lane, whose result is then never delivered.
  case cancelling(Lane)
}

extension RunnerEffect where Lane == Never {
  package var scheduling: Scheduling<Never> { .inOrder }
}
