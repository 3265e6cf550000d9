import Leases
import Market

/// A command that an owner gives, or a fault. It does nothing when it is not possible.
struct Move {
  let name: String
  /// Nil for a move that every run has.
  let feature: Feature?
  let weight: Int
  /// The routes and the options of `p2pnode worker` that it stands for.
  let commands: [String]
  let play: () -> Void

  init(_ name: String, _ feature: Feature?, weight: Int = 1, _ commands: String..., play: @escaping () -> Void) {
    self.name = name
    self.feature = feature
    self.weight = weight
    self.commands = commands
    self.play = play
  }

  static func all(in world: World) -> [Move] {
    let topics = [
      RentingMoves(world: world).all, ProvidingMoves(world: world).all, MoneyMoves(world: world).all,
      ClaimMoves(world: world).all, FaultMoves(world: world).all, StrangerMoves(world: world).all,
      PriceMoves(world: world).all, PurchaseMoves(world: world).all,
    ]
    return Array(topics.joined())
  }
}

/// What moves choose from.
extension World {
  /// An honest renter's lease that is not over. Those that more features have touched are more likely, since faults
  /// hide in combinations.
  func pickLease(where isSuitable: (Deal) -> Bool = { _ in true }) -> Deal? {
    let open = deals.filter { $0.renter.cheat == nil && $0.renter.openLease($0) != nil && isSuitable($0) }
    return [pick(open), pick(open)].compactMap { $0 }.max { $0.features.count < $1.features.count }
  }

  /// Any trade of an honest renter.
  func pickDeal() -> Deal? { pick(deals.filter { $0.renter.cheat == nil }) }

  func pickRunning(_ owners: [Owner]) -> Owner? { pick(owners.filter { $0.node != nil }) }

  /// Some whole slots, beginning with the first that can still be bought after a delay.
  func hours(gpus: Int64, slots: Int64, after delay: TimeSpan = 0) -> GPUBlock {
    let start = (time + delay + 40_000).nextSlot
    return GPUBlock(gpus: gpus, start: start, end: start + slots * .slot)
  }
}
