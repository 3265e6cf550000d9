import Market
import NodeCrypto

/// Two nodes, in either order.
struct NodePair: Hashable, Sendable {
  private let smaller: NodeID
  private let larger: NodeID

  init(_ one: NodeID, _ other: NodeID) {
    smaller = min(one, other)
    larger = max(one, other)
  }

  var name: String { "\(smaller.short(24))-\(larger.short(24))" }

  static func isName(_ text: String) -> Bool { text.contains("-") && text.allSatisfy { $0 == "-" || $0.isHexDigit } }
}

/// The daily traffic of pairs of nodes that have no live trade. It is enough for readings, payments and invoices.
///
/// Keys are free, so all pairs that are called from one origin share a second allowance.
struct PairAllowances: Sendable {
  static let bytesPerDay: Int64 = 16 << 20
  static let bytesPerOrigin: Int64 = 2 * bytesPerDay
  static let capacity = 4096
  private static let dayMilliseconds: TimeSpan = 86_400_000

  private var day: Int64 = 0
  private var byPair: [NodePair: Int64] = [:]
  private var byOrigin: [Origin: Int64] = [:]

  mutating func hasAllowance(_ pair: NodePair, from origin: Origin, now: Timestamp) -> Bool {
    let today = now.sinceEpoch / Self.dayMilliseconds
    if today > day {
      day = today
      byPair = [:]
      byOrigin = [:]
    }
    return byPair[pair, default: 0] < Self.bytesPerDay && byOrigin[origin, default: 0] < Self.bytesPerOrigin
  }

  mutating func charge(_ byteCount: Int, to pair: NodePair, from origin: Origin) {
    Self.add(byteCount, for: pair, to: &byPair)
    Self.add(byteCount, for: origin, to: &byOrigin)
  }

  private static func add<Key>(_ byteCount: Int, for key: Key, to used: inout [Key: Int64]) {
    // Refusing newcomers would let a crowd block everyone's payments. That crowd gains nothing from a reset, since each
    // of its members has an allowance anyway.
    if used[key] == nil, used.count >= capacity { used = [:] }
    used[key, default: 0] += Int64(byteCount)
  }
}
