import Market
import NodeCrypto

/// Which machine of a cluster each offer sells, and where leases run that have left their offer's machine.
///
/// No feed says this, so the node keeps it in a file. If that is lost, the node replaces its offers, the worker says
/// where leases run, and later leases get a machine again.
public struct Placements: Equatable, Sendable {
  /// The machine of each offer.
  public private(set) var offers: [OrderID: MachineName] = [:]
  /// The machine of each lease that was moved.
  public private(set) var movedLeases: [TradeID: MachineName]
  /// Counts the changes, so that an unchanged value need not be written.
  public private(set) var revision = 0
  private var offersByMachine: [MachineName: Set<OrderID>] = [:]

  /// Placements that were kept.
  public init(offers: [OrderID: MachineName] = [:], movedLeases: [TradeID: MachineName] = [:]) {
    self.movedLeases = movedLeases
    for (id, name) in offers { bind(id, to: name) }
  }

  /// The offers that sell a machine, or have sold it.
  func offers(on name: MachineName) -> Set<OrderID> { offersByMachine[name] ?? [] }

  mutating func bind(_ offer: OrderID, to name: MachineName) {
    offers[offer] = name
    offersByMachine[name, default: []].insert(offer)
    revision += 1
  }

  mutating func move(_ lease: TradeID, to name: MachineName) {
    movedLeases[lease] = name
    revision += 1
  }

  mutating func forget(offers ids: [OrderID], leases: [TradeID]) {
    for id in ids {
      guard let name = offers.removeValue(forKey: id) else { continue }
      offersByMachine[name]?.remove(id)
    }
    for lease in leases { movedLeases[lease] = nil }
    if !ids.isEmpty || !leases.isEmpty { revision += 1 }
  }
}
