import Market
import NodeAPI
import NodeClient

/// A parsed line that shows the market.
public enum MarketCommand: Hashable, Sendable {
  /// `book`.
  case summary
  /// `book CLASS`, with at most `limit` orders on each side, and only those for some hours.
  case book(gpuClass: String, limit: Int, during: Range<Timestamp>? = nil)
  /// `trades`, with the query that narrows the list.
  case trades(ListScope, filter: [String: String] = [:])
  /// `receipts`, likewise.
  case receipts(ListScope, filter: [String: String] = [:])
}

extension CommandTopic {
  /// Commands that show prices, orders and trades.
  package static let market = CommandTopic(
    name: "market", title: "Prices, orders and trades",
    commands: [
      QuoteDeclaration(), BookDeclaration(), ProfileDeclaration(), DepthDeclaration(), IndexDeclaration(),
      CandlesDeclaration(),
      OrdersDeclaration(), TradesDeclaration(), ReceiptsDeclaration(),
    ])
}

struct QuoteDeclaration: CommandDeclaration {
  let name = "quote"
  let isForMembers: Bool = true
  let usage = "quote GPUS CLASS[,CLASS] [at PRICE] for DURATION | until TIME [from TIME] […]"
  let summary = "Show what a bid would cost, without placing it."
  let details = """
    Shows the cost, the providers, the start time and how much you would save by
    waiting. It takes the same arguments as bid, but the price is optional.

    \(OrderHelp.bidTimes)
    \(OrderHelp.pieces)
    \(OrderHelp.demands)
    \(OrderHelp.partialMarket)

    \(OrderHelp.words)
    \(OrderHelp.anyClass)

    Example: quote 4 h100-sxm-80g for 3h within 24h
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.quote, body: try parser.quote(&reader), showsMarket: true) { $0.quote($1) }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    completion.inOrder(.quote, arguments)
  }
}

struct BookDeclaration: CommandDeclaration {
  /// How many orders are shown on each side when the line names no number.
  private static let defaultLimit = 20

  let name = "book"
  let isForMembers: Bool = true
  let usage = "book [CLASS [PERIOD] [top COUNT]]"
  let summary = "Show the market, or the order book of one class."
  let details = """
    Your orders are marked own. Orders from nodes that have gone silent are not
    matched, and are left out. TRADES summarizes the owner's public record. COUNT is
    the number of orders to show on each side, best first (default: 20).

    \(DeliveryPeriod.help)

    Each provider's hardware and terms are listed below the orders. MBIT/S is its
    download and upload speed, and MAX GPUS is the size of its largest machine.

    Example: book
    Example: book h100-sxm-80g top 5
    Example: book h100-sxm-80g next week
    """
  let needsNetwork = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .market(.summary) }
    let gpuClass = try parser.shownClass(&reader)
    var limit = Self.defaultLimit
    let period = try parser.period(&reader, defaultDays: 1) { (reader) throws(CommandError) in
      _ = try reader.expect("top")
      limit = Int(try reader.number("number of orders", in: 1...10_000))
    }
    return .market(.book(gpuClass: gpuClass, limit: limit, during: period.isNamed ? period.range : nil))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    switch arguments.count {
    case 0: completion.gpuClasses
    case 1: ["top"]
    default: []
    }
  }
}

struct ProfileDeclaration: CommandDeclaration {
  let name = "profile"
  let usage = "profile [NODE]"
  let summary = "Show a provider's machines and terms."
  let details = """
    NODE is a node's id, or at least its first 4 digits. It defaults to your node.

    Each node signs its own profile. The hardware figures are either measured by
    its worker or declared by its owner. If your node does not have the profile
    yet, it fetches it.

    Example: profile 9be1
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.ownProfile) { $0.profile($1) } }
    return .call(API.profile, try parser.nodeID(&reader)) { $0.profile($1) }
  }
}

struct DepthDeclaration: CommandDeclaration {
  let name = "depth"
  let usage = "depth CLASS [for SPAN] [gpus COUNT]"
  let summary = "Show supply and demand for a class, hour by hour."
  let details = """
    Each row is one delivery hour. It shows the GPUs that are free for the whole
    hour, the best offer, what 8 GPUs (or COUNT) would cost, the GPUs wanted and
    the best bid. SPAN is how far ahead to look (default: 1d). For a span of a few
    hours, the rows are shorter than an hour.

    Example: depth h100-sxm-80g for 12h
    """
  let needsNetwork = true
  let splitsShellArguments = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let gpuClass = try parser.shownClass(&reader)
    var span: TimeSpan?
    var gpus: Int64?
    while !reader.isAtEnd {
      let part = try reader.expect("for", "gpus")
      guard part == "for" ? span == nil : gpus == nil else { throw reader.failure(.repeated(part)) }
      if part == "for" {
        span = try reader.duration()
      } else {
        gpus = try reader.number("number of GPUs", in: 1...Int64(Int32.max))
      }
    }
    let query: APIRequest.Query = ["gpu_class": gpuClass, "span_ms": span, "gpus": gpus]
    return .call(API.depth, query: query, showsMarket: true) { $0.depth($1) }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.gpuClasses }
    return completion.unusedKeywords(["for", "gpus"], after: arguments.dropFirst())
  }
}

struct IndexDeclaration: CommandDeclaration {
  let name = "index"
  let summary = "Show the spot price of each GPU class."
  let details = """
    The spot index is the average price per GPU-hour of the last day's trades,
    weighted by GPU-hours. No node counts for more than a sixth, and the highest
    and lowest prices are trimmed, so that no two nodes can set the index. A class
    has no index unless its volume is spread over at least 12 nodes.
    spec/SPOT_INDEX.md has the full definition.

    Example: index
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.currentIndex, topics: [.trades], showsMarket: true) { $0.index($1) }
  }
}

struct CandlesDeclaration: CommandDeclaration {
  let name = "candles"
  let usage = "candles CLASS [for SPAN] [every SPAN]"
  let summary = "Show the price history of a class."
  let details = """
    Each row is an interval with at least one trade. It shows the open, high, low
    and close prices, the GPU-hours and the number of trades.

      for SPAN    how far back to look (default: 1d)
      every SPAN  the length of each interval

    Example: candles h100-sxm-80g
    Example: candles h100-sxm-80g for 6h every 15m
    """
  let needsNetwork = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let gpuClass = try parser.shownClass(&reader)
    var span: TimeSpan?
    var interval: TimeSpan?
    while !reader.isAtEnd {
      let part = try reader.expect("for", "every")
      guard part == "for" ? span == nil : interval == nil else { throw reader.failure(.repeated(part)) }
      let length = try reader.duration()
      if part == "for" { span = length } else { interval = length }
      guard part == "for" || IntervalRange.intervals.contains(length) else {
        let allowed = "1s to \(DurationText.format(IntervalRange.intervals.upperBound))"
        throw reader.failure(
          .notAllowed(name: "interval", value: reader.words[reader.position - 1], allowed: allowed))
      }
    }
    let whole = span ?? max(IntervalRange.defaultSpanMs, interval ?? 0)
    guard let range = IntervalRange(spanMs: whole, intervalMs: interval) else {
      throw reader.failure(
        .notAllowed(
          name: "span", value: DurationText.format(whole),
          allowed: "at most \(IntervalRange.maximumCount) rows"))
    }
    let query: APIRequest.Query = ["gpu_class": gpuClass, "interval_ms": range.intervalMs, "count": range.count]
    return .call(API.candles, query: query, topics: [.trades], showsMarket: true) {
      $0.candles($1, gpuClass: gpuClass, range: range)
    }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.gpuClasses }
    return completion.unusedKeywords(["for", "every"], after: arguments.dropFirst())
  }
}

struct OrdersDeclaration: CommandDeclaration {
  let name = "orders"
  let usage = "orders [all] [open | closed] [offers | bids] [CLASS] [last COUNT]"
  let summary = "List your orders, or all open orders."
  let details = """
    Lists your node's orders, the open ones first. With last, it lists only the
    latest that you placed. With all, it lists every open order in the book.

    Example: orders
    Example: orders open bids
    Example: orders all
    """
  let needsNetwork = true
  let isWatchable = true
  let firstWords = ["all", "open", "closed", "offers", "bids"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let (scope, filter) = try parser.listQuery(
      &reader,
      keywords: [
        "open": ("state", "open"), "closed": ("state", "closed"), "offers": ("side", "offer"), "bids": ("side", "bid"),
      ])
    let topics: [EventTopic]? = scope == .mine ? [.orders, .trades] : nil
    var query: APIRequest.Query = filter.mapValues { $0 }
    query["scope"] = scope.rawValue
    let render = { @Sendable (text: DocumentText, orders: [OrderDocument]) in
      orders.isEmpty && !filter.isEmpty ? "No order matches." : text.orders(orders, scope: scope)
    }
    let command = Command.call(API.orders, query: query, topics: topics, showsMarket: scope == .all, render: render)
    guard scope == .mine else { return command }
    let limits =
      filter["state"].map { [($0, ListPage.shownCount)] } ?? [
        ("closed", Self.closedCount), ("open", ListPage.shownCount),
      ]
    return command.abridged { [query] client, text in
      var orders: [OrderDocument] = []
      var notes: [String] = []
      for (state, limit) in limits {
        let some = try await client.call(API.orders, query: query.merging(["state": state, "limit": limit + 1]) { $1 })
        if some.count > limit {
          let words = filter["state"] == nil ? "\(state) last COUNT" : "last COUNT"
          notes.append("Only the latest \(limit) \(state) orders are shown. For more, add: \(words)")
        }
        orders += some.suffix(limit)
      }
      return ([render(text, orders)] + notes).joined(separator: "\n")
    }
  }

  /// How many closed orders a terminal shows below the open ones.
  private static let closedCount: Int = 10
}

struct TradesDeclaration: CommandDeclaration {
  let name = "trades"
  let aliases = ["fills"]
  let usage = "trades [all] [bought | sold] [settled] [CLASS] [last COUNT]"
  let summary = "List your trades, or all known trades."
  let details = listDetails(command: "trades", noun: "trade", all: "every trade that the node knows")
  let needsNetwork = true
  let isWatchable = true
  let firstWords = ["all", "bought", "sold", "settled", "last"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let (scope, filter) = try parser.listQuery(
      &reader, keywords: ["bought": ("role", "buyer"), "sold": ("role", "provider"), "settled": ("state", "settled")])
    return .market(.trades(scope, filter: filter))
  }
}

struct ReceiptsDeclaration: CommandDeclaration {
  let name = "receipts"
  let usage = "receipts [all] [CLASS] [last COUNT]"
  let summary = "List the receipts for your trades."
  let details = listDetails(command: "receipts", noun: "receipt", all: "every receipt that the node knows")
  let needsNetwork: Bool = true
  let firstWords = ["all", "last"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let (scope, filter) = try parser.listQuery(&reader, keywords: [:])
    return .market(.receipts(scope, filter: filter))
  }
}

private func listDetails(command: String, noun: String, all: String) -> String {
  """
  Lists your node's \(noun)s. A terminal shows the latest \(ListPage.shownCount), or the last COUNT.
  With all, it lists \(all).

  Example: \(command)
  Example: \(command) all
  """
}
