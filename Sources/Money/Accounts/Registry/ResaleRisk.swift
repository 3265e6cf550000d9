import Leases
import Market
import NodeCrypto
import Settlement

/// How a holder's resales change what its provider loses if the holder never pays.
///
/// A buyer answers for the price that it pays, under its own credit. The holder answers for the rest of the lease's
/// price, since the buyer may be another key of its own.
struct ResaleRisk {
  /// How much less than their leases' prices the unsold hours would bring.
  private(set) var discountMicros: Int64 = 0
  /// The cost of the unsold hours that are charged already, because their lease has ended.
  private var unsoldMicros: Int64 = 0
  /// The cost of the hours that are charged, although the provider has taken them back.
  private var reclaimedMicros: Int64 = 0
  /// The charges for hours that are signed, and that the balance does not have yet.
  private var unwrittenMicros: Int64 = 0

  /// - Complexity: O(the account's claims and their sales).
  /// - Parameter registry: nil on the holder's node.
  init(of holder: NodeID, at provider: NodeID, in accounts: AccountCore, _ registry: ClaimRegistry?, now: Timestamp) {
    guard let node = accounts.counterparty(of: (provider, holder)) else { return }
    let journal = accounts.journal(of: node)
    let holderKeys = accounts.keys(of: holder)
    for file in accounts.claims.claims(with: node) where file.claim.kind == .resale && now < file.claim.end {
      guard holderKeys.contains(file.claim.grantor), let status = file.status, let hours = file.claim.hours,
        let terms = journal.charges[hours.lease]?.sale.terms, terms.provider == file.claim.provider
      else { continue }
      if let posting = file.posting(.hours, to: file.claim.grantor) {
        unwrittenMicros += posting.micros - (journal.claimPostings[posting.key]?.statement.micros ?? 0)
      }
      let charged = status.withheld.subtracting(file.reportedHours)
      reclaimedMicros += terms.price.cost(gpuSeconds: charged.part(from: file.cutoff(in: status)).gpuSeconds)
      guard file.isOpen else { continue }

      let unsold = file.unsoldHours.part(from: now)
      let ask = min(status.ask ?? hours.ask, registry?.watch(of: file.id)?.formerAsk(now: now) ?? terms.price)
      discountMicros += Price(micros: max(0, terms.price.micros - ask.micros)).cost(gpuSeconds: unsold.gpuSeconds)
      unsoldMicros += terms.price.cost(gpuSeconds: unsold.intersection(charged).gpuSeconds)
    }
  }

  /// What to add to the holder's debt for the loss if none of the hours sell.
  var idleMicros: Int64 { unwrittenMicros - reclaimedMicros }

  /// What to add to the holder's debt for the loss if all of them sell.
  var addedMicros: Int64 { undiscountedMicros + discountMicros }

  /// The same without the discount, which the provider can avoid by taking the hours off sale.
  var undiscountedMicros: Int64 { idleMicros - unsoldMicros }
}
