/// Whose orders, trades or receipts a list shows.
public enum ListScope: String, Codable, Sendable {
  /// Only this node's.
  case mine
  /// Everything the node knows.
  case all
}

/// A parsed command line.
public enum Command: Hashable, Sendable {
  /// `offer …` or `bid …`.
  case place(OrderRequest)
  /// `offer from-hardware …`.
  case offerHardware(HardwareOffer)
  /// `amend ORDER …`.
  case amend(order: String, AmendDraft)
  /// `quote …`.
  case quote(QuoteRequest)
  /// `depth CLASS` for the next `spanMs` milliseconds, with the cost of `gpus` GPUs.
  case depth(gpuClass: String, spanMs: Int64?, gpus: Int64?)
  /// `index`.
  case index
  /// `candles CLASS` for the given intervals.
  case candles(gpuClass: String, IntervalRange)
  /// `cancel ORDER`.
  case cancel(order: String)
  /// `book`.
  case summary
  /// `book CLASS`, with at most `limit` orders on each side.
  case book(gpuClass: String, limit: Int)
  /// `orders`.
  case orders(ListScope)
  /// `trades`.
  case trades(ListScope)
  /// `receipts`.
  case receipts(ListScope)
  /// `leases`: those whose window is not over, or all.
  case leases(isAll: Bool)
  /// `lease LEASE`.
  case lease(String)
  /// `lease LEASE image NAME …`: changes what a lease runs.
  case setUp(lease: String, SetupDraft)
  /// `lease LEASE log`.
  case leaseLog(String)
  /// `lease LEASE load`.
  case leaseLoad(String)
  /// `lease LEASE check`.
  case leaseCheck(String)
  /// `lease LEASE report TEXT`.
  case report(lease: String, note: String)
  /// `extend LEASE by DURATION`, with or without a price.
  case extend(lease: String, milliseconds: Int64, priceMicros: Int64?)
  /// `end LEASE`.
  case end(lease: String, note: String?)
  /// A line about money.
  case money(MoneyCommand)
  /// A line about standing offers or power.
  case standing(StandingLine)
  /// `why ORDER`.
  case why(order: String)
  /// `record`: one node's, or without a name this node's.
  case record(node: String?)
  /// `verify FILE`.
  case verify(file: String)
  /// `proofs`.
  case proofs
  /// `peers`.
  case peers
  /// `status`.
  case status
  /// `classes`.
  case classes
  /// `devices`.
  case devices
  /// `watch`, of a command that changes nothing.
  indirect case watch(Command)
  /// `help`, of one command or of all.
  case help(CommandName?)
  /// `stop`.
  case stop
  /// `quit` or `exit`.
  case quit
}
