import Market
import NodeAPI
import NodeClient

/// A parsed line about the desk, the news or one order's history.
public enum DeskCommand: Hashable, Sendable {
  /// `desk`, with the class that it shows first.
  case open(gpuClass: String?)
  /// `desk off`.
  case close
  /// `order ORDER`.
  case order(String)
  /// `news`.
  case news
}

extension CommandTopic {
  /// Commands that answer a trader's questions.
  package static let desk: CommandTopic = CommandTopic(
    name: "overview", title: "At a glance",
    commands: [
      DeskDeclaration(), CurveDeclaration(), PositionDeclaration(), CalendarDeclaration(), OrderDeclaration(),
      NewsDeclaration(),
    ])
}

struct DeskDeclaration: CommandDeclaration {
  let name: String = "desk"
  let usage: String = "desk [CLASS | off]"
  let summary: String = "Keep the market on the screen, live, while you type."
  let details: String = """
    The desk stays above the prompt. It has prices and free GPUs by delivery day,
    what you hold, your open orders, the latest trades and what you have to pay. A
    larger terminal shows more. CLASS is the one to show first.

    Example: desk
    Example: desk h100-sxm-80g
    """
  let needsNetwork: Bool = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    if reader.accept("off") { return .desk(.close) }
    _ = reader.accept("on")
    return .desk(.open(gpuClass: reader.isAtEnd ? nil : try parser.shownClass(&reader, orOneOf: ["off"])))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.gpuClasses + ["off"] : []
  }
}

struct CurveDeclaration: CommandDeclaration {
  let name: String = "curve"
  let usage: String = "curve [CLASS] [PERIOD] [every SPAN] [gpus COUNT]"
  let summary: String = "When is it cheap? Prices and free GPUs by delivery day."
  let details: String = """
    PRICE is the average that 1 GPU (or COUNT) would cost, and LIMIT the price that
    a bid needs to get them. Your own orders and interruptible hours are left out.
    The default is two weeks, with a row for each day.

    \(DeliveryPeriod.help)

    Example: curve
    Example: curve h100-sxm-80g next week gpus 16
    Example: curve h100-sxm-80g for 90d every 1w
    """
  let needsNetwork: Bool = true
  let splitsShellArguments: Bool = true
  let isWatchable: Bool = true
  let isForMembers: Bool = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.curve, query: try parser.rowsQuery(&reader, keywords: ["every", "gpus"]), showsMarket: true) {
      $0.curves($1)
    }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    (arguments.isEmpty ? completion.gpuClasses : [])
      + completion.unusedKeywords(["from", "for", "every", "gpus"], after: arguments[...])
  }
}

struct CalendarDeclaration: CommandDeclaration {
  let name: String = "calendar"
  let usage: String = "calendar [CLASS] [PERIOD] [every SPAN]"
  let summary: String = "What have I sold, and what is still free?"
  let details: String = """
    Each row has the most GPUs that are sold, free or held at one time. OTHERS is
    the lowest price that other nodes ask. The default is two weeks, by day.

    \(DeliveryPeriod.help)

    Example: calendar
    Example: calendar next week
    """
  let needsNetwork: Bool = true
  let splitsShellArguments: Bool = true
  let isWatchable: Bool = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.calendar, query: try parser.rowsQuery(&reader, keywords: ["every"])) { $0.calendars($1) }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    (arguments.isEmpty ? completion.gpuClasses : [])
      + completion.unusedKeywords(["from", "for", "every"], after: arguments[...])
  }
}

struct PositionDeclaration: CommandDeclaration {
  let name: String = "position"
  let aliases: [String] = ["positions"]
  let summary: String = "What do I hold, what have I gained, and what do I owe?"
  let details: String = """
    Hours are valued at what bids would pay, and the rest at what others ask.
    `holdings` has each lease, and `accounts` each balance.

    Example: position
    """
  let isWatchable: Bool = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.position, topics: [.trades, .leases, .accounts]) { $0.position($1) }
  }
}

struct OrderDeclaration: CommandDeclaration {
  let name: String = "order"
  let usage: String = "order ORDER"
  let summary: String = "What happened to this order?"
  let details: String = """
    \(OrderHelp.orderID)
    Shows its changes and fills, and why an open order does not trade.

    Example: order 3f2a9c
    """
  let isWatchable: Bool = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .desk(.order(try parser.orderID(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : []
  }
}

struct NewsDeclaration: CommandDeclaration {
  let name: String = "news"
  let aliases: [String] = ["history"]
  let usage: String = "news [all]"
  let summary: String = "What happened while I was away?"
  let details: String = """
    Shows your unread fills, expired bids, cancelled sales and notices, and marks
    them as read. With all, it shows the last 100 events, also your own commands.

    Example: news
    """
  let firstWords: [String] = ["all"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    reader.accept("all") ? .call(API.activity) { $0.activity($1, ifEmpty: "Nothing has happened yet.") } : .desk(.news)
  }
}

extension CommandParser {
  /// Reads a class, a period and some of `every SPAN` and `gpus COUNT`.
  fileprivate func rowsQuery(_ reader: inout WordReader, keywords: [String]) throws(CommandError) -> APIRequest.Query {
    var gpuClass: String?
    var stepMs: TimeSpan?
    var gpus: Int64?
    let allowed = keywords + ["from", "for", "until", "through", "next week"]
    let period = try period(&reader, defaultDays: 14) { (reader) throws(CommandError) in
      if reader.accept("every") {
        stepMs = max(1000, try reader.duration())
      } else if keywords.contains("gpus"), reader.accept("gpus") {
        gpus = try reader.number("number of GPUs", in: 1...Int64(Int32.max))
      } else if gpuClass == nil {
        gpuClass = try shownClass(&reader, orOneOf: allowed)
      } else {
        let word = try reader.next("a word")
        throw reader.failure(.unknownWord(word, allowed: allowed))
      }
    }
    let isShort = period.range.upperBound - period.range.lowerBound <= .day
    guard let edges = period.edges(every: stepMs ?? (isShort ? .hour : .day)) else {
      throw reader.failure(
        .invalid("that is more than \(CurveDocument.maximumRows) rows; make each longer with every SPAN"))
    }
    return ["gpu_class": gpuClass, "edges_ms": edges, "gpus": gpus]
  }
}
