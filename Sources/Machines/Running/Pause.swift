import Market

/// A span to wait for. It also ends if the clock is set back.
package struct Pause: Sendable {
  private var span: Range<ComputerTime> = .zero ..< .zero

  package init() {}

  package init(from startMs: ComputerTime, for durationMs: TimeSpan) { span = startMs..<startMs + durationMs }

  package func isOver(now: ComputerTime) -> Bool { !span.contains(now) }
}
