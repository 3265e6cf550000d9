import Market
import NodeAPI

/// A parsed line that places or changes an order.
public enum TradingCommand: Hashable, Sendable {
  /// `offer …` or `bid …`.
  case place(OrderRequest)
  /// `bid GPUS CLASS`, which leaves the price and the duration to be proposed.
  case proposeBid(gpus: Int64, gpuClasses: [String])
  /// `offer from-hardware …`.
  case offerHardware(HardwareOffer)
  /// `amend ORDER …`.
  case amend(order: String, AmendDraft)
  /// `cancel ORDER`.
  case cancel(order: String)
  /// `cancel all`, `cancel offers` or `cancel bids`.
  case cancelAll(OrderDocument.Side?)
}

extension CommandTopic {
  /// Commands that place and change orders.
  package static let orders = CommandTopic(
    name: "trading", title: "Trading",
    commands: [
      OfferDeclaration(), BidDeclaration(), AmendDeclaration(), CancelDeclaration(), PauseDeclaration(),
      ResumeDeclaration(),
    ])
}

struct OfferDeclaration: CommandDeclaration {
  let name = "offer"
  let aliases = ["sell"]
  let usage = "offer GPUS CLASS | from-hardware [GPUS] [CLASS] at PRICE for DURATION | until TIME [from TIME] […]"
  let summary = "Place an offer to sell GPU time."
  let details = """
    Offers GPUs of one class during a delivery window.

      from TIME              the start of the window (default: as soon as possible)
      for DURATION           the length of the window; or:
      until TIME             the end of the window; or: through DAY
    \(OrderHelp.region)
      pieces of COUNT        the minimum number of GPUs per trade (default: 1)
      lease at least SPAN    the minimum lease length (default: one slot)
      all-or-none            sell all GPUs for the whole window in one trade
    \(OrderHelp.machine)

    \(OrderHelp.working)

    \(OrderHelp.words)

    \(OrderHelp.ticket)

    from-hardware reads the class, number of GPUs, memory, interconnect, driver and
    power limit from this machine, and marks them as measured. Values that you type
    take precedence and are marked as declared. Give GPUS to offer only some of the
    GPUs, and CLASS if the machine has several classes. Run `devices` to list them.

    Example: offer 8 h100-sxm-80g at 2.10 for 12h in EU-FR pieces of 2
    Example: offer from-hardware at 2.10 for 12h in EU-FR
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .order(try parser.offer(&reader))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    completion.inOrder(.offer, arguments)
  }
}

struct BidDeclaration: CommandDeclaration {
  let name = "bid"
  let aliases = ["buy"]
  let usage = "bid GPUS CLASS[,CLASS] at PRICE for DURATION | until TIME [from TIME] […]"
  let summary = "Place a bid to buy GPU time."
  let details = """
    \(OrderHelp.bidTimes)
    \(OrderHelp.pieces)
    \(OrderHelp.demands)

    \(OrderHelp.working)

    \(OrderHelp.words)
    \(OrderHelp.anyClass)

    A bid that names no time gets the soonest hours within its price. With
    within or by, it gets the cheapest.

    CLASS can also be a model, such as 4090. With nothing after it, bid proposes an
    hour at the best price.

    \(OrderHelp.ticket)

    Example: bid 16 h100-sxm-80g at 2.30 for 4d next week split
    Example: bid 8 h100-sxm-80g from +7d for 4d @ 2.10 split
    Example: bid 4 h100-sxm-80g,h200-sxm-141g at 2.40 for 3h within 24h in EU,NA
    Example: bid 2 any at 1.50 for 1h vram at least 80g failures at most 2% ioc
    Example: bid 2 h100-sxm-80g at 2.40 for 3h ram at least 256g cuda at least 12.8
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .order(try parser.bid(&reader))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    completion.inOrder(.bid, arguments)
  }
}

struct AmendDeclaration: CommandDeclaration {
  let name = "amend"
  let usage = "amend ORDER [gpus COUNT] [at PRICE] [for DURATION] [from TIME] [expires in SPAN] […]"
  let summary = "Change one of your open orders."
  let details = """
    \(OrderHelp.orderID)
    Give only the options that you want to change. Existing trades are not
    affected.

    An order keeps its priority if you only reduce it: fewer GPUs, a window inside
    the old one, or an earlier expiry. Any other change moves it to the back of the
    queue. The output says which happened.

      gpus COUNT             the number of GPUs, including those already traded
      at PRICE               the limit price; or a change, such as at +5%
      class CLASS[,CLASS]    the classes that a bid accepts
      for DURATION           the length of an offer's window, or a bid's duration
      from TIME              the start of the window
      until TIME             the end of an offer's window
      within DURATION        a bid's latest end, counted from its earliest start;
                             or: by TIME
      gtc                    stay open as long as the order can be filled;
                             or: expires in SPAN, expires at TIME
    \(OrderHelp.removals)

    You can also use pieces of, split, split apart, co-located, all-or-none, lease,
    post-only, and the machine options of offer and bid.

    Example: amend 3f2a gpus 2
    Example: amend 3f2a at 2.30 expires in 6h without watts
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .order(try parser.amend(&reader))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : completion.parts(.amend, arguments.dropFirst())
  }
}

struct CancelDeclaration: CommandDeclaration {
  let name = "cancel"
  let usage = "cancel ORDER | all | offers | bids"
  let summary = "Cancel one of your open orders, or all."
  let details = "\(OrderHelp.orderID)\nTo cancel a booking, use end.\n\nExample: cancel 3f2a9c"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.accept("all") else { return .order(.cancelAll(nil)) }
    guard !reader.accept("offers") else { return .order(.cancelAll(.offer)) }
    guard !reader.accept("bids") else { return .order(.cancelAll(.bid)) }
    return .order(.cancel(order: try parser.orderID(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : []
  }
}
