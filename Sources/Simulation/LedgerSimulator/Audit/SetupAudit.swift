import Accounts
import Leases
import NodeCrypto
import Records

/// Promise 7: a restored renter signs no setup that competes with the one that its provider runs.
struct SetupAudit {
  private var running: [TradeID: Setup] = [:]

  mutating func noteRestore(of renter: Owner) {
    for deal in renter.world.deals where deal.renter === renter {
      running[deal.trade] = deal.provider.openLease(deal)?.record.setup?.setup
    }
  }

  func check(_ rows: [StoredRow], in world: World) {
    for row in rows where row.kind == .lease && !running.isEmpty {
      guard let bytes = row.bytes, let stored = try? SavedLease(decoding: bytes).record.setup?.setup,
        let former = running[stored.trade], former.revision == stored.revision
      else { continue }
      world.require(stored == former, .setupKept, "lease \(stored.trade.short()) gets \(stored) instead of \(former)")
    }
  }
}
