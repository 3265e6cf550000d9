import Foundation
import Market
import WorkerProtocol

/// Maintenance windows as an owner types and reads them.
public enum MaintenanceText {
  /// The window that begins at `start`, a date or a date and time, and lasts for `duration`. A date alone lasts that day.
  public static func window(start: String, duration: String?, in zone: TimeZone, nowMs: Timestamp) throws
    -> MaintenanceWindow
  {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = zone
    let form = /([0-9]{4})-([0-9]{2})-([0-9]{2})(?:[ T]([0-9]{1,2}):([0-9]{2}))?/
    let allowed = "allowed: a date such as 2027-01-05, or with a local time such as \"2027-01-05 08:00\""
    guard let match = start.wholeMatch(of: form) else {
      throw StorageError("--maintenance is \"\(start)\"; \(allowed)")
    }
    let components = DateComponents(
      year: Int(match.1), month: Int(match.2), day: Int(match.3), hour: match.4.flatMap { Int($0) },
      minute: match.5.flatMap { Int($0) })
    guard components.isValidDate(in: calendar), let date = calendar.date(from: components) else {
      throw StorageError("\(start) does not exist in the time zone \(zone.identifier)")
    }
    let startMs = milliseconds(date)
    let endMs: Timestamp
    if let duration {
      guard let span = DurationText.parse(duration), span <= 366 * 86_400_000 else {
        throw StorageError("--for is \"\(duration)\"; allowed: \(DurationText.allowed), up to a year")
      }
      endMs = startMs + span
    } else if components.hour == nil, let nextDay = calendar.date(byAdding: .day, value: 1, to: date) {
      endMs = milliseconds(nextDay)
    } else {
      throw StorageError("specify how long the maintenance lasts, for example with --for 4h")
    }
    guard endMs > nowMs else { throw StorageError("that maintenance window is in the past") }
    return MaintenanceWindow(startMs: startMs, endMs: endMs)
  }

  /// The window in local time.
  public static func describe(_ window: MaintenanceWindow, in zone: TimeZone) -> String {
    var calendar = Calendar(identifier: .gregorian)
    calendar.timeZone = zone
    func text(_ time: Timestamp) -> String {
      let date = Date(time)
      let fields: [Calendar.Component] = [.year, .month, .day, .hour, .minute]
      return String(format: "%04d-%02d-%02d %02d:%02d", arguments: fields.map { calendar.component($0, from: date) })
    }
    return "\(text(window.startMs)) to \(text(window.endMs)) (\(zone.identifier))"
  }

  private static func milliseconds(_ date: Date) -> Timestamp { Timestamp(seconds: Int64(date.timeIntervalSince1970)) }
}
