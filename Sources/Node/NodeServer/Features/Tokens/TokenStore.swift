import Files
import NodeAPI

/// The API tokens and their bids, in memory and on disk. A change takes effect only once it is on disk.
///
/// `tokens.json` has the tokens and is written when one is created, changed or revoked. Their bids go to the ``TokenBidLog``.
struct TokenStore: Sendable {
  /// A token as `tokens.json` has it.
  struct Token: Codable, Sendable {
    var rules: TokenDocument
    /// The hash of the secret.
    var hash: String
    /// The bids that releases without a ``TokenBidLog`` kept here. The log continues their numbers.
    var bids: [TokenBid] = []

    /// A revoked token has no hash.
    func isValid(atMs nowMs: Int64) -> Bool { !hash.isEmpty && nowMs < rules.expiryMs ?? .max }
  }

  /// The tokens by name.
  private(set) var tokens: [String: Token]
  /// The names of the tokens, by the ids of their orders.
  private(set) var owners: [String: String] = [:]
  private var budgets: [String: TokenBudget] = [:]
  private(set) var log: TokenBidLog
  private let file: StateFile<[Token]>

  /// Reads the tokens of a data directory.
  init(directory: String) throws(FileError) {
    let advice = "If you remove the file, the node starts without any tokens"
    file = StateFile(directory + "/tokens.json", version: 1, onDamage: .refuse(advice: advice))
    let stored = try file.load() ?? []
    // Without tokens the log starts again, or a new token would inherit the bids of an old one with the same name.
    var log = TokenBidLog(directory: directory)
    if stored.isEmpty { try log.remove() }
    let records = try log.read()
    self.log = log
    tokens = Dictionary(stored.map { ($0.rules.name, $0) }) { $1 }

    for token in stored {
      for (number, bid) in token.bids.enumerated() {
        apply(TokenBidLog.Record(token: token.rules.name, number: number, bid: bid))
      }
    }
    for record in records {
      guard (0...nextBidNumber(of: record.token)).contains(record.number) else {
        throw log.damaged("bid \(record.number) of token \(record.token) is out of sequence")
      }
      apply(record)
    }
  }

  /// Adds a token, or replaces the one with its name.
  mutating func save(_ token: Token) throws {
    var changed = tokens
    changed[token.rules.name] = token
    try file.save(changed.sorted { $0.key < $1.key }.map(\.value))
    tokens = changed
  }

  /// Adds or replaces bids. O(records).
  mutating func save(_ records: [TokenBidLog.Record]) throws {
    guard !records.isEmpty else { return }
    try log.append(records)
    for record in records { apply(record) }
  }

  /// Lets a token see an order, even if that cannot be written to disk.
  mutating func assign(order: String, to name: String) { owners[order] = name }

  /// The number that a token's next bid gets.
  func nextBidNumber(of name: String) -> Int { budgets[name]?.bids.count ?? 0 }

  /// The bids of a token whose cost is not known yet, the oldest first.
  func undecidedBids(of name: String) -> [(number: Int, bid: TokenBid)] { budgets[name]?.undecided ?? [] }

  /// The bids of a token that have become orders. O(bids).
  func purchases(of name: String) -> [TokenPurchaseDocument] {
    (budgets[name]?.bids ?? []).compactMap { bid in
      bid.order.map { TokenPurchaseDocument(token: name, bid: $0, timeMs: bid.timeMs, costMicros: bid.micros) }
    }
  }

  /// What a token may still spend.
  mutating func remainingMicros(of rules: TokenDocument, nowMs: Int64) -> Int64 {
    let sinceMs = rules.periodMs.map { nowMs - $0 } ?? .min
    return budgets[rules.name, default: TokenBudget()].remainingMicros(of: rules.spendMicros, sinceMs: sinceMs)
  }

  private mutating func apply(_ record: TokenBidLog.Record) {
    budgets[record.token, default: TokenBudget()].set(record.bid, number: record.number)
    if let order = record.bid.order { owners[order] = record.token }
  }
}
