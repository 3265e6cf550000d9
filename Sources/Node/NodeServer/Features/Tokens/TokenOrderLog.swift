import Files
import Glibc
import NodeAPI
import SystemPackage

/// The orders of all API tokens, in `token-bids.jsonl`: one line of JSON for each change to an order, appended and synced.
/// A later line about the same order replaces an earlier one.
struct TokenOrderLog: Sendable {
  /// One line.
  struct Record: Codable, Equatable, Sendable {
    let token: String
    /// The order's position among those of its token.
    let number: Int
    let order: TokenOrder

    enum CodingKeys: String, CodingKey {
      case token, number
      case order = "bid"
    }
  }

  private static let newline = UInt8(ascii: "\n")

  private let path: String
  /// The length of the complete lines. Anything after them is left over from a crash or a failed write.
  private var length = 0
  /// Whether the file ended in the middle of a line, which damage can cause as well.
  private(set) var wasCutShort = false

  /// The log of a data directory. Call ``read()`` before appending to it.
  init(directory: String) { path = directory + "/token-bids.jsonl" }

  /// Reads all records, in the order in which they were written.
  mutating func read() throws(FileError) -> [Record] {
    guard let bytes = try WholeFile.readIfPresent(path) else { return [] }
    // The first line is written atomically, so no crash leaves a file without one.
    guard let end = bytes.lastIndex(of: Self.newline) else { throw damaged("it has no complete line") }
    length = end + 1
    wasCutShort = length < bytes.count
    do {
      let lines = bytes[..<end].split(separator: Self.newline, omittingEmptySubsequences: false)
      return try lines.map { try NodeJSON.decode(from: $0) }
    } catch {
      throw damaged("\(error)")
    }
  }

  /// Deletes the file, if there is one.
  func remove() throws(FileError) { try WholeFile.remove(path) }

  /// The error for a log that cannot be used.
  func damaged(_ reason: String) -> FileError {
    let advice = "If you remove the file, the node starts but forgets what its tokens have spent"
    return .damaged(path: path, why: reason, advice: advice)
  }

  /// Appends records, and returns when they are on disk.
  mutating func append(_ records: [Record]) throws {
    let bytes = try records.flatMap { try Array(NodeJSON.encode($0)) + [Self.newline] }
    if length == 0 {
      // This also syncs the directory, so that the new file outlives a loss of power.
      try WholeFile.replace(path, with: bytes)
    } else {
      let file = try FileDescriptor(opening: path, .writeOnly, [.append, .noFollow])
      defer { file.release() }
      do {
        // A line that an earlier write has left incomplete is cut off.
        try file.resize(to: Int64(length))
        try file.writeAll(bytes)
        guard fdatasync(file.rawValue) == 0 else { throw Errno(rawValue: errno) }
      } catch let failure as Errno {
        throw FileError.unwritable(path: path, errno: failure.rawValue)
      }
    }
    length += bytes.count
  }
}
