import Market
import OrderBook

/// The periods in which one provider's offers of a class each have enough free GPUs.
struct Stretches {
  /// A period at one offer's price.
  struct Stretch {
    var slots: SlotRange
    let price: Price
    let minimumSlots: Int64
  }

  /// Parts that follow each other, and the sum of their prices over all slots.
  struct Route {
    var parts: [Stretch] = []
    var weight: Int128 = 0
  }

  /// How many periods are looked at, the earliest first. It bounds the search.
  private static let maximumCount: Int = 64

  private let stretches: [Stretch]

  init(of offers: [OrderState], gpus: Int32, within window: SlotRange) {
    var found: [Stretch] = []
    for state in offers {
      guard case .offer(let offer) = state.order.body, offer.minimumGPUs <= gpus else { continue }
      let firstOfOffer = found.count
      for run in state.calendar?.runs ?? [] where run.free >= gpus {
        guard let slots = run.slots.common(with: window) else { continue }
        if found.count > firstOfOffer, let last = found.last?.slots, last.end == slots.start {
          found[found.count - 1].slots = SlotRange(start: last.start, end: slots.end)
        } else {
          found.append(Stretch(slots: slots, price: offer.price, minimumSlots: offer.minimumSlots))
        }
      }
    }
    stretches = Array(found.sorted { $0.slots.start < $1.slots.start }.prefix(Self.maximumCount))
  }

  /// The best route of that length that no single offer could replace.
  func bestRoute(lasting length: Int64, by preference: ChainPreference) -> Route? {
    // The cost changes linearly with the start, until either end of the route meets the end of a period.
    let edges = Set(stretches.flatMap { [$0.slots.start, $0.slots.end] }).sorted()
    let routes = Set(edges + edges.map { $0 - length }).sorted().compactMap { start in
      cheapestRoute(over: SlotRange(start: start, end: start + length), changingAt: edges)
    }
    func key(_ route: Route) -> (Int128, Int128) {
      preference.key(weight: route.weight, start: route.parts[0].slots.start)
    }
    return routes.min { key($0) < key($1) }
  }

  /// Finds the shortest paths with one part more in each round.
  private func cheapestRoute(over hours: SlotRange, changingAt edges: [Slot]) -> Route? {
    let overlapping = stretches.filter { $0.slots.common(with: hours) != nil }
    guard !overlapping.contains(where: { $0.slots.common(with: hours) == hours && $0.minimumSlots <= hours.count })
    else { return nil }
    let stops = edges.filter { hours.start < $0 && $0 < hours.end } + [hours.end]
    var best = [hours.start: Route()]
    var improved = best
    for _ in 0..<Chain.maximumParts {
      for (from, route) in exchange(&improved, with: [:]).sorted(by: { $0.key < $1.key }) {
        for stretch in overlapping where stretch.slots.start <= from {
          for stop in stops where from + stretch.minimumSlots <= stop && stop <= stretch.slots.end {
            var part = stretch
            part.slots = SlotRange(start: from, end: stop)
            let weight = route.weight + Int128(part.price.micros) * Int128(part.slots.count)
            guard weight < best[stop]?.weight ?? .max else { continue }
            improved[stop] = Route(parts: route.parts + [part], weight: weight)
            best[stop] = improved[stop]
          }
        }
      }
    }
    return best[hours.end]
  }
}
