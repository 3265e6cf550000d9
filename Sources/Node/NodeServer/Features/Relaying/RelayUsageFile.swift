import Files
import Logging
import Market
import NodeFiles
import Relaying

/// The bytes relayed this month, in `relayed.json`.
struct RelayUsageFile: Sendable {
  private struct Content: Codable {
    var month: String
    var bytes: Int64
    var shares: [String: Int64]?
  }

  private let file: StateFile<Content>

  init(_ directory: DataDirectory, logger: Logger) {
    file = StateFile(
      directory.resolve("relayed.json"), version: 1,
      onDamage: .setAside("counting this month's relayed traffic from zero", logger: logger))
  }

  /// The stored usage; nil if there is no file.
  func load() throws -> RelayUsage? {
    try file.load { content -> RelayUsage? in
      let shares = content.shares ?? [:]
      let counts = [content.bytes] + shares.values
      guard let month = Month(content.month), counts.allSatisfy((0...Int64.max / 2).contains) else { return nil }
      return RelayUsage(month: month, bytes: content.bytes, shares: shares)
    }
  }

  func save(_ usage: RelayUsage) throws {
    try file.save(Content(month: usage.month.description, bytes: usage.bytes, shares: usage.shares))
  }
}
