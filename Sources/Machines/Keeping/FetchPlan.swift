import NodeAPI

/// Which of a machine's changed files one transfer takes.
///
/// If not all fit, it prefers what is most likely to be work: small files, up to a tenth of the room; then large ones, the
/// newest first; then the rest. The small files of a crowded folder, which is usually a data set, go together or not at all.
package struct FetchPlan: Sendable {
  /// A file, or the small files below a folder.
  package struct Part: Sendable {
    /// A folder's ends in a slash.
    package let path: String
    package fileprivate(set) var bytes: Int64 = 0
    fileprivate var formerBytes: Int64 = 0
    fileprivate var time: FetchListing.FileTime

    fileprivate var isFolder: Bool { path.utf8.last == UInt8(ascii: "/") }

    /// As rsync matches it.
    package var pattern: String {
      path == FetchPlan.topFolder ? "/*" : FetchListing.pattern(for: path) + (isFolder ? "**" : "")
    }
  }

  /// Stands for the small files that are in no other folder.
  private static let topFolder: String = "./"
  private static let largeBytes: Int64 = 10_000_000
  /// A folder with more changed entries is crowded.
  private static let mostEntries: Int = 100
  /// rsync tries each rule on each file. With more parts than this, every folder counts as crowded.
  private static let mostParts: Int = 5000
  private static let mostNamedParts: Int = 3

  /// What does not fit, the largest first.
  package private(set) var remainder: [Part] = []
  /// rsync's rules that leave it out.
  package private(set) var rules: [String] = []
  /// What the transfer writes.
  package private(set) var bytes: Int64 = 0
  /// The size up to which a file still fits if it grows before its turn.
  package private(set) var largestFileBytes: Int64 = 1
  /// The most that the copy may take during the transfer, in which a replaced file exists twice.
  package let ceilingBytes: Int64
  private var diskBytes: Int64
  private var growthBytes: Int64

  package init(_ listing: FetchListing, room: FetchRoom) {
    let changes = listing.changes
    let totalBytes = changes.reduce(0) { $0 + $1.bytes }
    let formerBytes = changes.reduce(0) { $0 + $1.formerBytes }
    ceilingBytes = room.ceilingBytes + formerBytes + listing.deletedBytes
    diskBytes = room.diskBytes
    growthBytes = room.growthBytes + listing.deletedBytes

    let largestBytes = changes.reduce(0) { max($0, $1.bytes) }
    if !take(bytes: totalBytes, replacing: formerBytes) {
      var parts = Self.parts(of: changes, mostEntries: Self.mostEntries)
      if parts.count > Self.mostParts { parts = Self.parts(of: changes, mostEntries: 0) }
      choose(among: parts)
    }
    largestFileBytes = max(1, min(largestBytes, bytes) + min(diskBytes, growthBytes))
  }

  /// The largest parts that do not fit, for people; nil if all do.
  package var remainderText: String? {
    guard !remainder.isEmpty else { return nil }
    let names = remainder.prefix(Self.mostNamedParts).map { "\($0.path.prefix(200)) (\(byteCount($0.bytes)))" }
    let more = remainder.count > names.count ? " and \(remainder.count - names.count) more" : ""
    return names.joined(separator: ", ") + more
  }

  private mutating func take(bytes partBytes: Int64, replacing formerBytes: Int64) -> Bool {
    guard partBytes <= diskBytes, max(0, partBytes - formerBytes) <= growthBytes else { return false }
    bytes += partBytes
    diskBytes -= partBytes
    growthBytes -= partBytes - formerBytes
    return true
  }

  private mutating func choose(among parts: [Part]) {
    let bySize = parts.sorted { ($0.bytes, $0.path) < ($1.bytes, $1.path) }
    var smallBytes = min(diskBytes, growthBytes) / 10
    let small = bySize.prefix { part in
      smallBytes -= part.bytes
      return part.bytes < Self.largeBytes && smallBytes >= 0
    }
    let others = bySize.dropFirst(small.count)
    func isLargeFile(_ part: Part) -> Bool { !part.isFolder && part.bytes >= Self.largeBytes }
    let large = others.filter(isLargeFile).sorted { ($1.time, $0.path) < ($0.time, $1.path) }

    var takenFiles: [Part] = []
    for part in Array(small) + large + others.filter({ !isLargeFile($0) }) {
      if !take(bytes: part.bytes, replacing: part.formerBytes) {
        remainder.append(part)
      } else if isLargeFile(part) {
        takenFiles.append(part)
      }
    }
    remainder.sort { ($1.bytes, $0.path) < ($0.bytes, $1.path) }

    // The first rule that matches counts, and a large file may lie in a folder that is left out.
    let folders = Set(takenFiles.flatMap { FetchListing.folders(above: $0.path) }).sorted()
    rules = (folders.map(FetchListing.pattern) + takenFiles.map(\.pattern)).map { "+ " + $0 }
    rules += remainder.filter { $0.path != Self.topFolder }.map { "- " + $0.pattern }
    if remainder.contains(where: { $0.path == Self.topFolder }) { rules += ["+ /*/", "- /*"] }
  }

  private static func parts(of changes: [FetchListing.Change], mostEntries: Int) -> [Part] {
    let byFolder = Dictionary(grouping: changes) { parent(of: $0.path) }
    var entryCounts = byFolder.mapValues(\.count)
    for folder in Set(byFolder.keys.flatMap(FetchListing.folders)) where folder != topFolder {
      entryCounts[parent(of: folder), default: 0] += 1
    }
    var parts: [String: Part] = [:]
    for (folder, files) in byFolder {
      let crowded = FetchListing.folders(above: folder).first { entryCounts[$0, default: 0] > mostEntries }
      for file in files {
        let path = file.bytes >= largeBytes ? file.path : crowded ?? file.path
        var part = parts[path] ?? Part(path: path, time: file.time)
        part.bytes += file.bytes
        part.formerBytes += file.formerBytes
        parts[path] = part
      }
    }
    return Array(parts.values)
  }

  private static func parent(of path: String) -> String {
    let bytes = path.utf8.dropLast()
    return bytes.lastIndex(of: UInt8(ascii: "/")).map { String(decoding: bytes[...$0], as: UTF8.self) } ?? topFolder
  }
}
