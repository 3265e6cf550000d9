import Market

/// A parsed line that places or changes an order.
public enum TradingCommand: Hashable, Sendable {
  /// `offer …` or `bid …`.
  case place(OrderRequest)
  /// `offer from-hardware …`.
  case offerHardware(HardwareOffer)
  /// `amend ORDER …`.
  case amend(order: String, AmendDraft)
  /// `cancel ORDER`.
  case cancel(order: String)
}

extension CommandTopic {
  /// Commands that place and change orders.
  package static let orders = CommandTopic([
    OfferDeclaration(), BidDeclaration(), AmendDeclaration(), CancelDeclaration(),
  ])
}

struct OfferDeclaration: CommandDeclaration {
  let name = "offer"
  let aliases = ["sell"]
  let usage = "offer GPUS CLASS | from-hardware [GPUS] [CLASS] at PRICE for DURATION | until TIME [from TIME] […]"
  let summary = "Sell GPU time: GPUs of one class during a delivery window."
  let details = """
      from TIME              start of the window; as soon as it can be delivered when left out
      for DURATION           length of the window, or instead:
      until TIME             its end
    \(OrderHelp.region)
      pieces of COUNT        the fewest GPUs sold in one trade; 1 when left out
      lease at least SPAN    the shortest lease; one slot when left out
      all-or-none            sell all GPUs for the whole window in one trade, or nothing
    \(OrderHelp.machine)

    \(OrderHelp.working)

    \(OrderHelp.words)

    On a terminal, a price far from the market's and GPUs that are on offer already for that time are asked about once more;
    a script gets a warning.

    With from-hardware, class, number of GPUs, memory, interconnect, driver and power limit are read from the machine on
    which this command runs, and marked as probed. What the line states takes precedence, and is declared. GPUS may be
    fewer than there are; a machine with GPUs of several classes needs the CLASS. The devices command shows what is there.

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
  let usage = "bid GPUS CLASS[,CLASS] at PRICE for DURATION [within DURATION | by TIME] [from TIME] […]"
  let summary = "Buy GPU time: some GPUs for a contiguous duration inside a window."
  let details = """
      for DURATION           how long the GPUs are wanted, without a break
      from TIME              earliest start; now when left out
      within DURATION        latest end, counted from the earliest start; or:
      by TIME                latest end
    \(OrderHelp.pieces)
    \(OrderHelp.demands)

    \(OrderHelp.working)

    \(OrderHelp.words) Instead of classes, any stands for all of the network.

    A bid that names no time gets the soonest hours within its price. With from, within or by, it gets the cheapest.
    On a terminal, a price far from the market's is asked about once more; a script gets a warning.

    Example: bid 4 h100-sxm-80g,h200-sxm-141g at 2.40 for 3h within 24h in EU,NA
    Example: bid 2 any at 1.50 for 1h vram at least 80g trades at least 5 failures at most 2% ioc
    Example: bid 2 h100-sxm-80g at 2.40 for 3h ram at least 256g disk at least 1t cuda at least 12.8
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .order(.place(try parser.order(.bid, &reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    completion.inOrder(.bid, arguments)
  }
}

struct AmendDeclaration: CommandDeclaration {
  let name = "amend"
  let usage = "amend ORDER [gpus COUNT] [at PRICE] [for DURATION] [from TIME] [expires in SPAN] […]"
  let summary = "Change an own open order; what is not stated stays."
  let details = """
    ORDER is an order's id or its first digits, at least 4. State what changes, in the words of offer and bid; the rest
    stays, and so does what is traded already. An order that is only reduced (fewer GPUs, a window inside the old one, an
    earlier expiry) keeps its priority; any other change makes it the latest. The answer says whether it did.

      gpus COUNT             GPUs for sale or wanted, those already traded included
      at PRICE               the limit
      class CLASS[,CLASS]    acceptable classes of a bid
      for DURATION           length of an offer's window from its start on; the duration of a bid
      from TIME              start of the window
      until TIME             end of an offer's window
      within DURATION        latest end of a bid, counted from the earliest start; or: by TIME
      gtc                    open as long as it can be filled; or: expires in SPAN, expires at TIME
    \(OrderHelp.removals)
      and pieces of, split, split apart, co-located, all-or-none, lease, post-only and all that offer and bid say of the machine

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
  let usage = "cancel ORDER"
  let summary = "Take an own open order out of the market."
  let details = "\(OrderHelp.orderID)\n\nExample: cancel 3f2a9c"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .order(.cancel(order: try parser.orderID(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : []
  }
}
