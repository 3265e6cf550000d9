import Files
import Market
import NodeAPI
import NodeFiles

/// The API tokens and their orders, in memory and on disk. A change takes effect only once it is on disk.
///
/// `tokens.json` has the tokens and is written when one is created, changed or revoked. Their orders go to the ``TokenOrderLog``.
struct TokenStore: Sendable {
  /// A token as `tokens.json` has it.
  struct Token: Codable, Sendable {
    var rules: TokenDocument
    /// The hash of the secret.
    var hash: String
    /// The bids that releases without a ``TokenOrderLog`` kept here. The log continues their numbers.
    var bids: [TokenOrder] = []

    /// The hash of no secret. Unlike a revoked token, one that has it can be rotated.
    static let restoredHash: String = "restored"

    /// A revoked token has no hash.
    func isValid(atMs nowMs: Timestamp) -> Bool { !hash.isEmpty && nowMs < rules.expiryMs ?? .never }
  }

  /// The tokens by name.
  private(set) var tokens: [String: Token]
  /// The names of the tokens, by the ids of their orders.
  private(set) var owners: [String: String] = [:]
  private var budgets: [String: TokenBudget] = [:]
  private(set) var log: TokenOrderLog
  private let file: StateFile<[Token]>

  /// Reads the tokens of a data directory.
  init(directory: String) throws(FileError) {
    file = Self.file(in: directory)
    let stored = try file.load() ?? []
    // Without tokens the log starts again, or a new token would inherit the bids of an old one with the same name.
    var log = TokenOrderLog(directory: directory)
    if stored.isEmpty { try log.remove() }
    let records = try log.read()
    self.log = log
    tokens = Dictionary(stored.map { ($0.rules.name, $0) }) { $1 }

    for token in stored {
      for (number, bid) in token.bids.enumerated() {
        apply(TokenOrderLog.Record(token: token.rules.name, number: number, order: bid))
      }
    }
    for record in records {
      guard (0...nextOrderNumber(of: record.token)).contains(record.number) else {
        throw log.damaged("bid \(record.number) of token \(record.token) is out of sequence")
      }
      apply(record)
    }
  }

  fileprivate static func file(in directory: String) -> StateFile<[Token]> {
    let advice = "If you remove the file, the node starts without any tokens"
    return StateFile(directory + "/tokens.json", version: 1, onDamage: .refuse(advice: advice))
  }

  /// Adds a token, or replaces the one with its name.
  mutating func save(_ token: Token) throws {
    var changed = tokens
    changed[token.rules.name] = token
    try file.save(changed.sorted { $0.key < $1.key }.map(\.value))
    tokens = changed
  }

  /// Adds or replaces orders. O(records).
  mutating func save(_ records: [TokenOrderLog.Record]) throws {
    guard !records.isEmpty else { return }
    try log.append(records)
    for record in records { apply(record) }
  }

  /// The number that a token's next order gets.
  func nextOrderNumber(of name: String) -> Int { budgets[name]?.orders.count ?? 0 }

  /// The orders of a token whose outcome is not known yet, the oldest first.
  func undecidedOrders(of name: String) -> [(number: Int, order: TokenOrder)] { budgets[name]?.undecided ?? [] }

  /// The bids of a token that have become orders. O(bids).
  func purchases(of name: String) -> [TokenPurchaseDocument] {
    (budgets[name]?.orders ?? []).filter { $0.gpuSeconds == nil }.compactMap { bid in
      bid.order.map { TokenPurchaseDocument(token: name, bid: $0, timeMs: bid.timeMs, costMicros: bid.micros) }
    }
  }

  /// What a token may still spend and sell.
  mutating func remaining(of rules: TokenDocument, nowMs: Timestamp) -> TokenUsage {
    let limits = TokenUsage(micros: rules.spendMicros, gpuSeconds: rules.selling?.gpuSeconds ?? 0)
    let sinceMs = rules.periodMs.map { nowMs - $0 } ?? Timestamp(milliseconds: .min)
    return budgets[rules.name, default: TokenBudget()].remaining(of: limits, sinceMs: sinceMs)
  }

  private mutating func apply(_ record: TokenOrderLog.Record) {
    budgets[record.token, default: TokenBudget()].set(record.order, number: record.number)
    if let order = record.order.order { owners[order] = record.token }
  }
}

extension DataDirectory {
  /// Makes every secret in a backup that lets a client in stop working, since any may have been revoked afterwards.
  package func invalidateTokens() throws {
    for name in [HTTPAccess.sessionFile, HTTPAccess.metricsFile] { try WholeFile.remove(resolve(name)) }
    let file = TokenStore.file(in: path)
    // No node starts with a file that cannot be read.
    guard var tokens = try? file.load() else { return }
    for index in tokens.indices where !tokens[index].hash.isEmpty { tokens[index].hash = TokenStore.Token.restoredHash }
    try file.save(tokens)
  }
}
