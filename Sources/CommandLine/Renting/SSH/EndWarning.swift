import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Tells the person at a shell that its lease is about to end, or to fill its disk.
struct EndWarning {
  private static let lastLeadMs: TimeSpan = 60_000
  private static let longestPauseMs: TimeSpan = 30_000
  /// With the shortest idle limit, the node warns only half a minute ahead.
  private static let idlePauseMs: TimeSpan = 10_000
  /// An interruption can come at any moment, with half a minute of notice.
  private static let interruptiblePauseMs: TimeSpan = 2000

  /// The moments before the end at which to warn, in milliseconds.
  private static func leads(of rental: RentalDocument) -> [TimeSpan] {
    rental.warningLeadMs > 2 * lastLeadMs ? [rental.warningLeadMs, lastLeadMs] : [rental.warningLeadMs]
  }

  /// Completes the words of a command to what the user has to type.
  let command: (String) -> String
  /// The moment of the last warning that was due.
  private var warnedAtMs: Timestamp?
  private var hasWarnedOfIdleness: Bool = false
  private var hasWarnedOfDisk: Bool = false

  init(command: @escaping (String) -> String) { self.command = command }

  /// The warning that has become due; nil if there is none.
  mutating func take(for rental: RentalDocument, nowMs: Timestamp) -> String? {
    guard !rental.isOver, nowMs < rental.endMs else { return nil }
    let left = Self.span(until: rental.endMs, nowMs: nowMs)
    if rental[.interrupted] != nil {
      guard exchange(&warnedAtMs, with: rental.endMs) != rental.endMs else { return nil }
      return
        "The provider is interrupting lease \(rental.name). Your programs stop in \(left), so save your work to /workspace."
    }
    if let idleEndMs = rental.current.idleEndMs, nowMs < idleEndMs, !exchange(&hasWarnedOfIdleness, with: true) {
      return
        "Lease \(rental.name) is idle, and ends in \(Self.span(until: idleEndMs, nowMs: nowMs)) unless you use it. "
        + "To allow more time: " + command("lease \(rental.name) stop-idle 2h")
    }
    if rental.current.idleEndMs == nil { hasWarnedOfIdleness = false }
    if !exchange(&hasWarnedOfDisk, with: rental[.diskFull] != nil), hasWarnedOfDisk {
      return "The disk of lease \(rental.name) is almost full."
    }
    guard let dueMs = Self.leads(of: rental).map({ rental.endMs - $0 }).last(where: { $0 <= nowMs }),
      dueMs != warnedAtMs
    else { return nil }
    warnedAtMs = dueMs
    return "Lease \(rental.name) ends in \(left), and your programs with it. To extend it, run on your computer: "
      + command("extend \(rental.name) by 1h")
  }

  private static func span(until endMs: Timestamp, nowMs: Timestamp) -> String {
    DurationText.brief((endMs - nowMs + 999) / 1000 * 1000)
  }

  /// Writes the warnings to the terminal, which `ssh` has put in raw mode, until the task is cancelled.
  mutating func watch(_ id: String, _ client: NodeClient) async {
    var pauseMs: TimeSpan
    repeat {
      pauseMs = Self.longestPauseMs
      // If the node does not answer, the connection fails too and says so.
      guard let rental = try? await client.rental(named: id) else { continue }
      let nowMs = SystemClock.now
      if let warning = take(for: rental, nowMs: nowMs) {
        try? FileHandle.standardError.write(contentsOf: Data("\r\n[\(warning)]\r\n".utf8))
      }
      if rental.current.stopIdleMs != nil { pauseMs = Self.idlePauseMs }
      if rental.current.interruptionNoticeMs != nil { pauseMs = Self.interruptiblePauseMs }
      let leftMs: TimeSpan = rental.endMs - nowMs
      pauseMs = Self.leads(of: rental).map { leftMs - $0 }.filter { $0 > 0 }.reduce(pauseMs, min)
    } while (try? await Task.sleep(for: .milliseconds(pauseMs))) != nil
  }

  /// Why a rental is over, and what is left of it.
  static func afterEnd(of lease: LeaseDocument, _ client: NodeClient) async throws(NodeClientError) -> String {
    let words = DocumentText(network: try await client.call(API.network), now: SystemClock.now)
    let rental = try await client.rental(named: lease.id)
    let ended = "Lease \(rental.name) ended \(words.time.short(rental.endMs))."
    return ([ended] + rental.conditions.map(words.wordsWithAdvice)).joined(separator: " ")
  }
}
