/// Why a node does not rest.
public enum WakeReason: String, CaseIterable, Sendable {
  /// The owner has turned resting off.
  case setting
  /// It has a worker or standing offers.
  case provider
  /// Other nodes join the market through it.
  case server
  /// Other nodes can dial it, and it relays for them.
  case relay
  /// It is recovering its feed, or has been restored lately.
  case recovery
  case order
  case lease
  case claim
  case payment
  /// It has not reached a node with an unpaid balance for days, and looks for that node's present address.
  case creditor
  case job
  case service
  /// A request is under way, or a client follows events.
  case client
}
