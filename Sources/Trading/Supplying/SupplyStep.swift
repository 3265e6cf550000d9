import Market
import NodeCore
import NodeCrypto

/// A piece of a request. Taking a step yields further steps, which come before all that were already waiting.
enum SupplyStep: Sendable {
  case perform(SupplyEffect)
  case fail(SupplyFailure)
  case core(SupplyCore.Step)
  case resale(ResaleOffers.Step)
  case manual(ManualOffers.Step)
  case standing(StandingOffers.Step)

  static func submit(_ command: OrderCommand, key: Digest? = nil) -> Self { .perform(.submit(command, key: key)) }

  static func tell(_ event: SupplyEvent) -> Self { .perform(.tellMarket(.supply(event))) }

  static func log(_ note: SupplyNote) -> Self { .perform(.log(note)) }
}

/// What a step sees. It is never stored, since a second reference would make the market copy its tables.
struct SupplyContext {
  let market: NodeCore
  let time: Timestamp
  /// The answer to the latest effect.
  let answer: SupplyAnswer

  /// The answer to the command that preceded this step.
  var result: Result<OrderID, CommandRefusal> {
    guard case .submitted(let result) = answer else { preconditionFailure("a command was not answered") }
    return result
  }

  /// Whether the write that preceded this step has succeeded.
  var isSaved: Bool {
    if case .done = answer { true } else { false }
  }

  /// A node that still recovers its feed does not know what it has sold, and one whose disk fails what it has placed.
  var obstacle: CommandRefusal? {
    if let trouble = market.storeTrouble { return .storeFailing(trouble) }
    guard market.state == .running else { return .notWriting(market.state) }
    return market.obstacle(now: time).map(CommandRefusal.waiting)
  }
}
