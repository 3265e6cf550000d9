import Market
import NodeCrypto
import Wire

/// Why the ranges of a request are refused.
enum RangeError: Error, Equatable, CustomStringConvertible {
  case count(Int)
  case author(byteCount: Int)
  case bounds(from: UInt64, through: UInt64)
  case prefixBits(UInt32)
  case number(position: Int)
  case order(position: Int)

  var description: String {
    switch self {
    case .count(let count):
      "a fetch of \(count) ranges; allowed: \(GossipParameters.Fetching.maximumNamedRanges) by full names, "
        + "\(GossipParameters.Fetching.maximumRanges) by first bits"
    case .author(let count): "a range's author of \(count) bytes; allowed: 32"
    case .bounds(let from, let through):
      "a range from \(from) through \(through); allowed: 1 to \(SignedEntry.maximumSequence), ascending"
    case .prefixBits(let bits): "short ranges with prefixes of \(bits) bits; allowed: 24, 32, 40, 48, 56, 64"
    case .number(let position): "short ranges without a number in its shortest form at byte \(position)"
    case .order(let position): "short ranges whose authors are not ascending at byte \(position)"
    }
  }
}

/// Ranges of feeds that name their authors by the first bits of their ids: a tenth of the length of ranges with full
/// ids.
///
/// Ascending by author, each range is three varints in their shortest form (LEB128): the difference between the
/// author's prefix and the one before (or 0), the first sequence, and how many entries follow it. Both sides know
/// nearly the same feeds, so a prefix that matches one feed on the asking side most likely matches one on the other.
/// Where it does not, nothing is served, and the next comparison shows the asking side the other feed.
struct ShortRanges {
  /// The lengths of prefixes.
  static let lengths: [UInt32] = [24, 32, 40, 48, 56, 64]

  let bytes: [UInt8]
  let prefixBits: UInt32
  /// The ranges whose authors share their prefix with another one; named in full.
  let ambiguous: [FeedRange]

  /// The short form of ranges with distinct authors.
  ///
  /// - Parameter authors: those of all feeds that are known, ascending. O(ranges × log(authors)).
  init(_ ranges: [FeedRange], among authors: [NodeID], minimumBits: UInt32 = 0) {
    let sorted = ranges.sorted { $0.author < $1.author }
    var bits = Self.lengths[0]
    func isAmbiguous(_ range: FeedRange) -> Bool {
      Self.matches(range.author.word0 >> UInt64(64 - bits), bits, authors).count > 1
    }
    for length in Self.lengths where length >= minimumBits {
      bits = length
      if sorted.count(where: isAmbiguous) <= GossipParameters.Fetching.maximumAmbiguous { break }
    }
    let unclear = sorted.filter(isAmbiguous)
    // Any more of them wait for the next request.
    ambiguous = Array(unclear.prefix(GossipParameters.Fetching.maximumNamedRanges))
    let named = Set(unclear.map(\.author))
    var bytes: [UInt8] = []
    var last: UInt64 = 0
    for range in sorted where !named.contains(range.author) {
      let prefix = range.author.word0 >> UInt64(64 - bits)
      bytes.append(varint: prefix - last)
      bytes.append(varint: range.from)
      bytes.append(varint: range.through - range.from)
      last = prefix
    }
    self.bytes = bytes
    prefixBits = bytes.isEmpty ? 0 : bits
  }

  /// The ranges in a message whose prefix matches exactly one feed.
  ///
  /// - Parameter authors: those of the feeds that are held, ascending.
  static func resolve(
    _ bytes: [UInt8], prefixBits: UInt32, among authors: [NodeID]
  ) throws(RangeError) -> [FeedRange] {
    guard lengths.contains(prefixBits), !bytes.isEmpty else { throw .prefixBits(prefixBits) }
    let limit = UInt64.max >> UInt64(64 - prefixBits)
    var ranges: [FeedRange] = []
    var position = 0
    var last: UInt64?
    var count = 0
    while position < bytes.count {
      let start = position
      guard let step = bytes.varint(at: &position), let from = bytes.varint(at: &position),
        let more = bytes.varint(at: &position)
      else { throw .number(position: position) }
      let (prefix, overflow) = (last ?? 0).addingReportingOverflow(step)
      guard !overflow, prefix <= limit, last == nil || step > 0 else { throw .order(position: start) }
      last = prefix
      let (through, isPast) = from.addingReportingOverflow(more)
      guard from > 0, !isPast, through <= SignedEntry.maximumSequence else {
        throw .bounds(from: from, through: isPast ? .max : through)
      }
      count += 1
      guard count <= GossipParameters.Fetching.maximumRanges else { throw .count(count) }
      let found = matches(prefix, prefixBits, authors)
      if found.count == 1 { ranges.append(FeedRange(author: authors[found.lowerBound], from: from, through: through)) }
    }
    return ranges
  }

  /// The indices of the authors with a prefix. O(log n).
  private static func matches(_ prefix: UInt64, _ bits: UInt32, _ authors: [NodeID]) -> Range<Int> {
    let shift = UInt64(64 - bits)
    let start = authors.partitioningIndex { $0.word0 >> shift >= prefix }
    return start..<authors.partitioningIndex { $0.word0 >> shift > prefix }
  }
}
