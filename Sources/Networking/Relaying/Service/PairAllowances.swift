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
struct PairAllowances: Sendable {
  static let bytesPerDay: Int64 = 16 << 20
  static let capacity = 4096
  private static let dayMilliseconds: Int64 = 86_400_000

  private var day: Int64 = 0
  private var used: [NodePair: Int64] = [:]

  mutating func hasAllowance(_ pair: NodePair, now: Timestamp) -> Bool {
    let today = now.milliseconds / Self.dayMilliseconds
    if today > day {
      day = today
      used = [:]
    }
    return used[pair, default: 0] < Self.bytesPerDay
  }

  mutating func charge(_ byteCount: Int, to pair: NodePair) {
    // Refusing new pairs would let a crowd of keys block everyone's payments. That crowd gains nothing from a reset,
    // since each new key has an allowance anyway.
    if used[pair] == nil, used.count >= Self.capacity { used = [:] }
    used[pair, default: 0] += Int64(byteCount)
  }
}
