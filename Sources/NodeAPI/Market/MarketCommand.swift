import Market

/// A parsed line that shows the market.
public enum MarketCommand: Hashable, Sendable {
  /// `quote …`.
  case quote(QuoteRequest)
  /// `book`.
  case summary
  /// `book CLASS`, with at most `limit` orders on each side.
  case book(gpuClass: String, limit: Int)
  /// `profile`: one node's, or without a name this node's.
  case profile(node: String?)
  /// `depth CLASS` for the next `spanMs` milliseconds, with the cost of `gpus` GPUs.
  case depth(gpuClass: String, spanMs: Int64?, gpus: Int64?)
  /// `index`.
  case index
  /// `candles CLASS` for the given intervals.
  case candles(gpuClass: String, IntervalRange)
  /// `orders`.
  case orders(ListScope)
  /// `trades`.
  case trades(ListScope)
  /// `receipts`.
  case receipts(ListScope)
}

extension CommandTopic {
  /// Commands that show prices, orders and trades.
  package static let market = CommandTopic([
    QuoteDeclaration(), BookDeclaration(), ProfileDeclaration(), DepthDeclaration(), IndexDeclaration(),
    CandlesDeclaration(),
    OrdersDeclaration(), TradesDeclaration(), ReceiptsDeclaration(),
  ])
}

struct QuoteDeclaration: CommandDeclaration {
  let name = "quote"
  let usage = "quote GPUS CLASS[,CLASS] [at PRICE] for DURATION [within DURATION | by TIME] [from TIME] […]"
  let summary = "Price a bid without placing it: cost, providers, start, and what waiting would save."
  let details = """
    The line is that of a bid; without a price, any price will do. Nothing is placed.

      for DURATION           how long the GPUs are wanted, without a break
      from TIME              earliest start; now when left out
      within DURATION        latest end, counted from the earliest start; or:
      by TIME                latest end
    \(OrderHelp.pieces)
    \(OrderHelp.demands)

    \(OrderHelp.words) Instead of classes, any stands for all of the network.

    Example: quote 4 h100-sxm-80g for 3h within 24h
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .market(.quote(try parser.quote(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    completion.inOrder(.quote, arguments)
  }
}

struct BookDeclaration: CommandDeclaration {
  /// How many orders are shown on each side when the line names no number.
  private static let defaultLimit = 20

  let name = "book"
  let usage = "book [CLASS [top COUNT]]"
  let summary = "Show the market at a glance, or the orders of one class."
  let details = """
    Own orders are marked own; an order whose owner is silent is marked stale and not taken. TRADES is the owner's
    public record. COUNT is how many orders of each side are shown, the best first; 20 when left out.

    Below the orders is what comes with each provider's GPUs, and its terms. MBIT/S is download and upload, and MAX GPUS
    the size of its largest machine.

    Example: book
    Example: book h100-sxm-80g top 5
    """
  let needsNetwork = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .market(.summary) }
    let gpuClass = try parser.gpuClass(try reader.next("a GPU class"), reader)
    var limit = Self.defaultLimit
    if !reader.isAtEnd {
      _ = try reader.expect("top")
      limit = Int(try reader.number("number of orders", in: 1...10_000))
    }
    return .market(.book(gpuClass: gpuClass, limit: limit))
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
  let summary = "Show a provider's machines and terms; your own without NODE."
  let details = """
    NODE is a node's id or its first digits, at least 4. The node signs its profile itself. Figures are measured by its
    worker, or declared by its owner. A profile that has not arrived yet is fetched.

    Example: profile 9be1
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .market(.profile(node: reader.isAtEnd ? nil : try parser.nodeID(&reader)))
  }
}

struct DepthDeclaration: CommandDeclaration {
  let name = "depth"
  let usage = "depth CLASS [for SPAN] [gpus COUNT]"
  let summary = "Show what a class's orders add up to, by delivery hour."
  let details = """
    One row for each delivery hour: GPUs that are free throughout it and the best ask, what 8 GPUs (or COUNT) would cost,
    GPUs wanted in it and the best bid. SPAN is how far ahead to look, a day when left out. A span of a few hours has
    shorter rows.

    Example: depth h100-sxm-80g for 12h
    """
  let needsNetwork = true
  let splitsShellArguments = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let gpuClass = try parser.gpuClass(try reader.next("a GPU class"), reader)
    var span: Int64?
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
    return .market(.depth(gpuClass: gpuClass, spanMs: span, gpus: gpus))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.gpuClasses }
    return completion.unusedKeywords(["for", "gpus"], after: arguments.dropFirst())
  }
}

struct IndexDeclaration: CommandDeclaration {
  let name = "index"
  let summary = "Show the spot index of each class: what a GPU-hour of it traded at in the last day."
  let details = """
    The price of all receipts of the last day, weighted by GPU-hours. No node counts for more than a sixth, and what two
    nodes can count for is cut off at both ends, so that no two of them set the index. Where fewer than 12 nodes trade,
    there is none. docs/PROTOCOL.md has the definition.

    Example: index
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .market(.index)
  }
}

struct CandlesDeclaration: CommandDeclaration {
  let name = "candles"
  let usage = "candles CLASS [for SPAN] [every SPAN]"
  let summary = "Show what a class traded at, interval by interval."
  let details = """
    One row for each interval with a trade: the first, the highest, the lowest and the last price, GPU-hours and trades.
    The first SPAN is how far to look back, a day when left out; the second one the length of a row.

    Example: candles h100-sxm-80g
    Example: candles h100-sxm-80g for 6h every 15m
    """
  let needsNetwork = true
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let gpuClass = try parser.gpuClass(try reader.next("a GPU class"), reader)
    var span: Int64?
    var interval: Int64?
    while !reader.isAtEnd {
      let part = try reader.expect("for", "every")
      guard part == "for" ? span == nil : interval == nil else { throw reader.failure(.repeated(part)) }
      let length = try reader.duration()
      if part == "for" { span = length } else { interval = length }
      guard part == "for" || IntervalRange.intervals.contains(length) else {
        let allowed = "1s to \(DurationText.format(milliseconds: IntervalRange.intervals.upperBound))"
        throw reader.failure(
          .notAllowed(name: "length of a row", value: reader.words[reader.position - 1], allowed: allowed))
      }
    }
    let whole = span ?? max(IntervalRange.defaultSpanMs, interval ?? 0)
    guard let range = IntervalRange(spanMs: whole, intervalMs: interval) else {
      throw reader.failure(
        .notAllowed(
          name: "span", value: DurationText.format(milliseconds: whole),
          allowed: "at most \(IntervalRange.maximumCount) rows"))
    }
    return .market(.candles(gpuClass: gpuClass, range))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.gpuClasses }
    return completion.unusedKeywords(["for", "every"], after: arguments.dropFirst())
  }
}

struct OrdersDeclaration: CommandDeclaration {
  let name = "orders"
  let usage = "orders [all]"
  let summary = "List your orders; with all, every open order in the book."
  let details = listDetails(command: "orders", noun: "order", all: "every open order in the book")
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .market(.orders(try parser.scope(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["all"] : []
  }
}

struct TradesDeclaration: CommandDeclaration {
  let name = "trades"
  let usage = "trades [all]"
  let summary = "List your trades; with all, every trade known."
  let details = listDetails(command: "trades", noun: "trade", all: "every trade that the node knows")
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .market(.trades(try parser.scope(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["all"] : []
  }
}

struct ReceiptsDeclaration: CommandDeclaration {
  let name = "receipts"
  let usage = "receipts [all]"
  let summary = "List the receipts of your trades; with all, every receipt known."
  let details = listDetails(command: "receipts", noun: "receipt", all: "every receipt that the node knows")

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .market(.receipts(try parser.scope(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["all"] : []
  }
}

private func listDetails(command: String, noun: String, all: String) -> String {
  """
  Without a word, each \(noun) of this node; with all, \(all).

  Example: \(command)
  Example: \(command) all
  """
}
