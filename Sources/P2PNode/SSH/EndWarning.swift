import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Tells the person at a shell that its lease is about to end.
struct EndWarning {
  private static let lastLeadMs: Int64 = 60_000
  private static let longestPauseMs: Int64 = 30_000
  /// An interruption can come at any moment, with half a minute of notice.
  private static let interruptiblePauseMs: Int64 = 2000

  /// The moments before the end at which to warn, in milliseconds. A short lease is first warned about halfway through.
  private static func leads(of lease: LeaseDocument) -> [Int64] {
    let first = min(LeaseDocument.noticeMs, (lease.endMs - lease.startMs) / 2)
    return first > 2 * lastLeadMs ? [first, lastLeadMs] : [first]
  }

  /// Completes the words of a command to what the user has to type.
  let command: (String) -> String
  /// The moment of the last warning that was due.
  private var warnedAtMs: Int64?

  init(command: @escaping (String) -> String) { self.command = command }

  /// The warning that has become due; nil if there is none.
  mutating func take(for lease: LeaseDocument, nowMs: Int64) -> String? {
    if let stopMs = lease.interruptionMs {
      guard !lease.isOver, nowMs < stopMs, exchange(&warnedAtMs, with: stopMs) != stopMs else { return nil }
      return "The provider is interrupting lease \(lease.name). Your programs stop in "
        + "\(Self.span(until: lease.stopMs ?? stopMs, nowMs: nowMs)), so save your work to /workspace."
    }
    guard !lease.isOver, lease.extendedBy == nil, nowMs < lease.endMs,
      let dueMs = Self.leads(of: lease).map({ lease.endMs - $0 }).last(where: { $0 <= nowMs }), dueMs != warnedAtMs
    else { return nil }
    warnedAtMs = dueMs
    let left = Self.span(until: lease.endMs, nowMs: nowMs)
    return "Lease \(lease.name) ends in \(left), and your programs with it. To extend it, run on your computer: "
      + command("extend \(lease.name) by 1h")
  }

  private static func span(until endMs: Int64, nowMs: Int64) -> String {
    DurationText.brief(milliseconds: (endMs - nowMs + 999) / 1000 * 1000)
  }

  /// Writes the warnings to the terminal, which `ssh` has put in raw mode, until the task is cancelled.
  mutating func watch(_ id: String, _ client: NodeClient) async {
    var pauseMs: Int64
    repeat {
      pauseMs = Self.longestPauseMs
      // If the node does not answer, the connection fails too and says so.
      guard let lease = try? await client.leaseWithMachine(of: id) else { continue }
      let nowMs = CommandInterpreter.systemClock().milliseconds
      if let warning = take(for: lease, nowMs: nowMs) {
        try? FileHandle.standardError.write(contentsOf: Data("\r\n[\(warning)]\r\n".utf8))
      }
      if lease.interruptionNoticeMs != nil { pauseMs = Self.interruptiblePauseMs }
      pauseMs = Self.leads(of: lease).map { lease.endMs - $0 - nowMs }.filter { $0 > 0 }.reduce(pauseMs, min)
    } while (try? await Task.sleep(for: .milliseconds(pauseMs))) != nil
  }

  /// What is left of a lease that is over.
  static func afterEnd(of lease: LeaseDocument, time: TimeText) -> String {
    let ended = "Lease \(lease.name) has ended\(lease.reason.map { ": \($0)" } ?? "")."
    guard let fetchEndMs = lease.fetchEndMs else { return ended }
    return "\(ended) You can download /workspace until \(time.short(milliseconds: fetchEndMs))."
  }
}
