import NodeAPI
import NodeCrypto

/// What the Tab key offers for the line up to the cursor.
public struct CommandCompletion: Sendable {
  /// The ids of the network's classes.
  public var gpuClasses: [String]
  /// The ids of this node's open orders, as short as the tables show them.
  public var ownOrders: [String]
  /// The names of this node's leases that are not over.
  public var leases: [String]
  /// The commands that the console takes besides its own, with the words that can follow each.
  public var otherCommands: [String: [String]] = [:]
  /// The nodes whose ids can be completed from their names or first digits.
  public var nodes: [NodeNameDocument] = []

  /// The commands whose first argument is a node, and the keywords that a node follows.
  private static let commandsWithNode: Set<String> = [
    "accept", "accounts", "balance", "correct", "paid", "pay", "ping", "profile", "proofs", "record", "waive",
  ]
  private static let keywordsBeforeNode: Set<String> = ["providers", "not-providers"]

  /// Completion among the given classes, orders and leases.
  public init(gpuClasses: [String] = [], ownOrders: [String] = [], leases: [String] = []) {
    self.gpuClasses = gpuClasses
    self.ownOrders = ownOrders
    self.leases = leases
  }

  /// How many digits of an order's id are offered.
  private static let orderDigits = 10

  /// Completion among the given classes, the open ones of `orders`, and the leases that are not over.
  public init(gpuClasses: [String], orders: [OrderDocument], leases: [LeaseDocument] = []) {
    self.init(gpuClasses: gpuClasses)
    for order in orders { note(order) }
    for lease in leases { note(lease) }
  }

  /// Adds one of our orders while it is open, and removes it afterwards.
  public mutating func note(_ order: OrderDocument) {
    let id = order.id.short(Self.orderDigits)
    guard [.open, .suspended].contains(order.state) else { return ownOrders.removeAll { $0 == id } }
    if !ownOrders.contains(id) { ownOrders.append(id) }
  }

  /// Adds a lease until it is over, and removes it then.
  public mutating func note(_ lease: LeaseDocument) {
    guard !lease.isOver else { return leases.removeAll { $0 == lease.name } }
    if !leases.contains(lease.name) { leases.append(lease.name) }
  }

  /// The word that is being typed, and what it may become.
  public struct Candidates: Equatable, Sendable {
    /// The text between the last blank or comma and the cursor.
    public let typed: String
    /// The allowed words that begin with it, and the ids of the nodes whose names do.
    public let words: [String]
    /// The names of those nodes, by their ids.
    var names: [String: String] = [:]

    /// The words as a list shows them.
    public var labels: [String] {
      words.map { word in names[word].map { TerminalText.field("\(word) (\($0))") } ?? word }
    }

    /// The longest beginning that all the words share.
    public var commonPrefix: String {
      guard let first = words.first else { return typed }
      return words.dropFirst().reduce(first) { $0.commonPrefix(with: $1) }
    }
  }

  /// What the text before the cursor may become.
  public func candidates(before cursor: String) -> Candidates {
    var words = cursor.split(separator: " ", omittingEmptySubsequences: true).map { $0.lowercased() }
    var typed = cursor.last.map { $0 == " " } ?? true ? "" : words.removeLast()
    if let comma = typed.lastIndex(of: ",") { typed = String(typed[typed.index(after: comma)...]) }
    let allowed = self.words(after: words).filter { $0.hasPrefix(typed) }
    guard Self.expectsNode(after: words) else { return Candidates(typed: typed, words: allowed) }
    let named = nodes.filter { $0.node.hasPrefix(typed) || $0.name.lowercased().hasPrefix(typed) }
    let names = Dictionary(named.map { (IdentifierPrefix.short($0.node), $0.name) }) { first, _ in first }
    return Candidates(typed: typed, words: allowed + names.keys.sorted(), names: names)
  }

  /// Whether a node's id can follow some lowercase words.
  public static func expectsNode(after words: [String]) -> Bool {
    guard let last = words.last else { return false }
    return words.count == 1 ? commandsWithNode.contains(last) : keywordsBeforeNode.contains(last)
  }

  /// The words that can follow `line`, whose words are complete.
  func words(after line: [String]) -> [String] {
    guard let name = line.first else {
      return CommandCatalog.names + Set(otherCommands.keys).subtracting(CommandCatalog.names).sorted()
    }
    if let arguments = otherCommands[name] { return arguments }
    guard let command = CommandCatalog.command(for: name) else { return [] }
    return command.complete(after: Array(line.dropFirst()), with: self)
  }

  /// The keywords that `words` has not used yet; none right after a keyword, where its value belongs.
  func unusedKeywords(_ keywords: [String], after words: ArraySlice<String>) -> [String] {
    if let last = words.last, keywords.contains(last) { return [] }
    return keywords.filter { !words.contains($0) }
  }
}
