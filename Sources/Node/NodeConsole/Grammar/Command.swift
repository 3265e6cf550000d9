/// A parsed command line.
public enum Command: Equatable, Sendable {
  /// A line that calls one route and prints the answer. The other cases need more, which the interpreter does.
  case route(RouteCommand)
  /// A line that places or changes an order.
  case order(TradingCommand)
  /// A line that shows the market.
  case market(MarketCommand)
  /// A line that needs more than one route to answer a trader's question.
  case desk(DeskCommand)
  /// A line about leases.
  case lease(LeaseCommand)
  /// A line about standing offers.
  case standing(StandingLine)
  /// A line about money.
  case money(MoneyCommand)
  /// A line about resales, shares, pledges or evidence.
  case portfolio(PortfolioCommand)
  /// A line about invoices.
  case invoices(InvoicesCommand)
  /// A line that shows the state of the node or the network.
  case inspection(InspectionCommand)
  /// `verify FILE`, which works without a node.
  case verify(file: String)
  /// `devices`, which works without a node.
  case devices
  /// `watch`, of a command that changes nothing.
  indirect case watch(Command)
  /// `help`, for the named command or topic, for `all`, or else its first screen.
  case help(String?)
  /// `stop`.
  case stop
  /// `quit` or `exit`.
  case quit
}
