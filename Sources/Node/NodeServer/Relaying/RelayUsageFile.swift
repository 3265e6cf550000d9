import Glibc
import Market
import NodeAPI
import Relaying

/// The bytes relayed this month, in `relayed.json`.
struct RelayUsageFile: Sendable {
  private struct Content: Codable {
    var month: String
    var bytes: Int64
  }

  private let path: String

  init(_ directory: DataDirectory) { path = directory.resolve("relayed.json") }

  /// The stored usage; nil if there is no file.
  func load() throws -> RelayUsage? {
    guard access(path, F_OK) == 0 else { return nil }
    let content: Content
    do {
      content = try NodeJSON.decode(from: InputFile.read(path, limit: 1024))
    } catch {
      throw damage("\(error)")
    }
    guard let month = Month(content.month), (0...Int64.max / 2).contains(content.bytes) else {
      throw damage("its month or its number of bytes is invalid")
    }
    return RelayUsage(month: month, bytes: content.bytes)
  }

  func save(_ usage: RelayUsage) throws {
    try PrivateFile.write(NodeJSON.text(Content(month: usage.month.description, bytes: usage.bytes)), to: path)
  }

  private func damage(_ cause: String) -> ConfigurationError {
    .unreadable("\(path) is damaged: \(cause). Remove it to count this month's relayed traffic from zero")
  }
}
