import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeConsole
import Worker

/// `p2pnode worker --who`: finds the leases that an abuse complaint may be about.
struct LeaseLookup {
  /// The complainant's clock may differ from this machine's.
  private static let marginMs: TimeSpan = 60_000

  private let timeMs: Timestamp

  init(_ text: String) throws {
    let expression = TimeExpression(text)
    // A complaint may be about any day, so a time alone is not enough.
    let isComplete = if case .day(.date, .some)? = expression { true } else { expression == .now }
    guard isComplete, let moment = try? expression?.resolve(as: .past, now: SystemClock.now, calendar: LocalCalendar())
    else {
      throw CommandFailure(
        "--who", is: text,
        allowed: "now, or a date and time such as \"2027-01-05 08:00\", optionally with UTC or +01:00")
    }
    timeMs = moment
  }

  func lines(from history: LeaseHistory) throws -> [String] {
    let (stays, damagedLines) = try history.read()
    let found = stays.filter { $0.startMs - Self.marginMs <= timeMs && timeMs <= $0.endMs + Self.marginMs }
    var lines = found.flatMap(Self.lines)
    if found.isEmpty {
      lines = ["No lease is recorded within a minute of \(Self.text(timeMs))."]
    } else {
      lines.append("To refuse a renter from now on: p2pnode block RENTER")
    }
    if let beginningMs = stays.first?.startMs, timeMs < beginningMs {
      lines.append("The history begins at \(Self.text(beginningMs)). For earlier sales, see: p2pnode trades")
    }
    if damagedLines > 0 { lines.append("Part of the history is damaged, so a lease may be missing.") }
    return lines
  }

  private static func lines(of stay: LeaseHistory.Stay) -> [String] {
    [
      "lease   \(stay.lease)",
      "renter  \(stay.renter ?? "not recorded; p2pnode trades lists the buyer")",
      "time    \(text(stay.startMs)) to \(text(stay.endMs))",
      "",
    ]
  }

  private static func text(_ time: Timestamp) -> String {
    Date(time.roundedDown(to: .second)).formatted(.iso8601)
  }
}
