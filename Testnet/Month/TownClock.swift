import Foundation
import Market
import PlayedMembers
import Synchronization

/// The time on all computers, which the library `faults` moves ahead. It begins on the first day of the next month.
final class TownClock: Sendable {
  static let minute: TimeSpan = 60_000
  static let hour: TimeSpan = 60 * minute
  static let day: TimeSpan = 24 * hour
  /// The place of `skipped_ms` in the library's `control`.
  private static let skippedOffset: UInt64 = 56

  /// The morning of day 1.
  let start: Timestamp
  private let folder: String
  private let skipped = Atomic<Int64>(0)

  init(in parent: String) throws {
    folder = "\(parent)/clock"
    start = Month(of: .present).times.upperBound + 8 * Self.hour
    try FileManager.default.createDirectory(atPath: "\(folder)/disk", withIntermediateDirectories: true)
    try Data().write(to: control)
    try skip(to: start)
  }

  /// What a process needs to follow this clock. No file is in the folder whose disk would fail.
  var environment: [String: String] {
    [
      "LD_PRELOAD": MonthCommand.sibling("libfaults.so"), "P2PFAULTS_ROOT": "\(folder)/disk", "P2PFAULTS_STATE": folder,
      "TZ": "UTC",
    ]
  }

  var now: Timestamp { .present + TimeSpan(skipped.load(ordering: .relaxed)) }
  var day: Int { Int((now - start) / Self.day) + 1 }

  func morning(of day: Int) -> Timestamp { start + Int64(day - 1) * Self.day }

  func skip(to time: Timestamp) throws {
    let total = skipped.add(max(0, (time - now).milliseconds), ordering: .relaxed).newValue
    let file = try FileHandle(forUpdating: control)
    try file.seek(toOffset: Self.skippedOffset)
    try file.write(contentsOf: withUnsafeBytes(of: total) { Data($0) })
    try file.close()
  }

  private var control: URL { URL(fileURLWithPath: "\(folder)/control") }
}
