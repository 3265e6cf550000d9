/// What a dry run of rsync would change in a copy. The machine may lie, and may list millions of files.
package struct FetchListing: Sendable {
  /// A file or a link that is new or has changed.
  package struct Change: Sendable {
    let path: String
    /// In whole blocks, so that many small files count for what they take.
    let bytes: Int64
    /// What its earlier version takes on this computer.
    let formerBytes: Int64
    let time: FileTime

    package init(path: String, bytes: Int64, formerBytes: Int64 = 0, time: FileTime) {
      self.path = path
      self.bytes = FetchListing.inBlocks(bytes)
      self.formerBytes = formerBytes
      self.time = time
    }
  }

  /// A second on the machine's clock, as its decimal digits from the year down, in UTC.
  package struct FileTime: Comparable, Sendable {
    /// The option with which `date` prints one.
    package static let dateFormat: String = "+%Y%m%d%H%M%S"

    private let digits: Int64

    package init(_ text: some Sequence<UInt8>) { digits = FetchListing.number(in: text) }

    package static func < (left: Self, right: Self) -> Bool { left.digits < right.digits }
  }

  /// The options whose output ``init(dryRun:presentBytes:)`` reads.
  package static let rsyncOptions: [String] = ["--dry-run", "--8-bit-output", "--out-format=%i|%l|%M|%n"]
  private static let blockBytes: Int64 = 4096
  /// Small enough for the sum of all lines to fit into an integer.
  private static let mostBytes: Int64 = 1 << 39
  private static let largestNumber: Int64 = 1 << 56

  package private(set) var changes: [Change] = []
  /// What the files take that the machine no longer has.
  private(set) var deletedBytes: Int64 = 0
  package private(set) var hasDeletions: Bool = false

  package init(changes: [Change]) { self.changes = changes }

  /// - Parameter presentBytes: what a path takes on this computer.
  package init(dryRun: [UInt8], presentBytes: (String) -> Int64) {
    for line in dryRun.split(separator: UInt8(ascii: "\n")) {
      let fields = line.split(separator: UInt8(ascii: "|"), maxSplits: 3)
      guard fields.count == 4, fields[3].last != UInt8(ascii: "/") else { continue }
      let path = String(decoding: fields[3], as: UTF8.self)
      if fields[0].first == UInt8(ascii: "*") {
        deletedBytes += presentBytes(path)
        hasDeletions = true
      } else {
        let bytes = Self.number(in: fields[1])
        changes.append(Change(path: path, bytes: bytes, formerBytes: presentBytes(path), time: FileTime(fields[2])))
      }
    }
  }

  /// Leaves out the files from before a moment.
  ///
  /// - Returns: rsync's rules that skip them.
  package mutating func removeChanges(before start: FileTime) -> [String] {
    let older = changes.filter { $0.time < start }
    changes.removeAll { $0.time < start }
    let needed = Set(changes.flatMap { Self.folders(above: $0.path) })
    let skipped = older.map { change in Self.folders(above: change.path).first { !needed.contains($0) } ?? change.path }
    return Set(skipped).sorted().map { "- " + Self.pattern(for: $0) }
  }

  /// The topmost first. Each ends in a slash.
  static func folders(above path: String) -> [String] {
    let bytes = path.utf8
    return bytes.indices.filter { bytes[$0] == UInt8(ascii: "/") }.map { String(decoding: bytes[...$0], as: UTF8.self) }
  }

  /// Matches a listed path. rsync has written its control characters as `\#012`, and bytes that are not text are lost.
  package static func pattern(for path: String) -> String {
    let escaped = path.replacing(/\\#[0-7]{3}|[\\*?\[\n\r\u{FFFD}]/.matchingSemantics(.unicodeScalar)) {
      match -> String in
      switch match.output {
      case "\u{FFFD}": "*"
      case "\\": #"[\\]"#
      case "*", "?", "[": "[\(match.output)]"
      default: "?"
      }
    }
    return "/" + escaped
  }

  private static func inBlocks(_ bytes: Int64) -> Int64 {
    max(1, (min(bytes, mostBytes) + blockBytes - 1) / blockBytes) * blockBytes
  }

  private static func number(in text: some Sequence<UInt8>) -> Int64 {
    var number: Int64 = 0
    for byte in text where byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9") {
      number = min(number * 10 + Int64(byte - UInt8(ascii: "0")), largestNumber)
    }
    return number
  }
}
