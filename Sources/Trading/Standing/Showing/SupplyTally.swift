import Market
import OrderBook

/// What all machines have sold and have on sale of one class, added up so that its size does not depend on theirs.
struct SupplyTally {
  /// Offers that differ only in their hours.
  struct Listing: Hashable {
    let price: Price
    /// Nil for offers that were placed by hand.
    let share: Share.ID?
    let tier: Tier
  }

  private var sold = StepCalendar()
  private var onSale: [Listing: StepCalendar] = [:]
  /// The runs in which nothing changes.
  private(set) var edges: [SlotRange] = []

  init(of gpuClass: GPUClassIndex, in supplies: [Supply]) {
    for supply in supplies {
      for sale in supply.sales where sale.gpuClass == gpuClass { sold.add(sale.gpus, sale.slots) }
      let taken = Dictionary(grouping: supply.taken, by: \.offer)
      for (id, offer) in supply.offers where offer.gpuClass == gpuClass {
        let listing = Listing(price: offer.price, share: supply.share(of: id, gpuClass), tier: offer.tier)
        onSale[listing, default: StepCalendar()].add(Int64(offer.gpus), offer.window)
        for sale in taken[id] ?? [] {
          if let inside = sale.slots.common(with: offer.window) { onSale[listing]?.add(-sale.gpus, inside) }
        }
      }
    }
    for calendar in onSale.values + [sold] { calendar.forEachRun { edges.append($1) } }
  }

  /// The sold GPUs in slots in which nothing changes.
  func soldGPUs(in slots: SlotRange) -> Int64 { sold.mostUsed(in: slots) }

  /// What is on sale in slots in which nothing changes, the cheapest first.
  func listings(in slots: SlotRange) -> [(listing: Listing, gpus: Int64)] {
    let open = onSale.map { (listing: $0.key, gpus: $0.value.mostUsed(in: slots)) }.filter { $0.gpus > 0 }
    return open.sorted {
      ($0.listing.price, $0.listing.share?.number ?? -1) < ($1.listing.price, $1.listing.share?.number ?? -1)
    }
  }
}
