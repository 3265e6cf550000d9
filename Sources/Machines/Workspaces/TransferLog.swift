import Foundation
import Market

/// Reads the progress that a ``Transfer`` writes.
enum TransferLog {
  private static let leastTimedBytes: Int64 = 10_000_000

  /// The progress of the transfer that writes this log.
  static func percent(in log: String) -> Int? {
    tail(of: log).matches(of: #/ ([0-9]{1,3})% /#).last.flatMap { Int($0.1) }
  }

  /// rsync's estimate of the time left. A line that ends a file has the elapsed time in that place.
  static func remainingMs(in log: String) -> TimeSpan? {
    let estimates = tail(of: log).matches(of: #/B\/s +([0-9]{1,4}):([0-9]{2}):([0-9]{2})(?! \(xfr)/#)
    guard let (_, hours, minutes, seconds) = estimates.last?.output else { return nil }
    return [hours, minutes, seconds].reduce(0) { $0 * 60 + (Int64($1) ?? 0) } * 1000
  }

  /// The speed of the transfer that has written this log; nil if it was too small to tell.
  static func bytesPerSecond(in log: String, duration: Duration) -> Int64? {
    let bytes = tail(of: log).matches(of: #/([0-9]{1,15}) +[0-9]{1,3}% /#).last.flatMap { Int64($0.1) } ?? 0
    return bytes < leastTimedBytes ? nil : max(1, Int64(Double(bytes) / max(0.001, duration / .seconds(1))))
  }

  private static func tail(of path: String) -> String {
    guard let file = FileHandle(forReadingAtPath: path), let end = try? file.seekToEnd() else { return "" }
    defer { try? file.close() }
    try? file.seek(toOffset: end - min(end, 2000))
    return String(decoding: (try? file.readToEnd()) ?? Data(), as: UTF8.self)
  }
}
