/// A span to wait for. It also ends if the clock is set back.
package struct Pause: Sendable {
  private var span: Range<Int64> = 0..<0

  package init() {}

  package init(from startMs: Int64, for durationMs: Int64) { span = startMs..<startMs + durationMs }

  package func isOver(now: Int64) -> Bool { !span.contains(now) }
}
