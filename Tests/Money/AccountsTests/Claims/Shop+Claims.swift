import Gossip
import Leases
import Market
import NodeCore
import NodeCrypto
import ProviderTerms
import Records
import Settlement

@testable import Accounts
@testable import Claims
@testable import LeaseFixtures

let lender = Identity(seed: [UInt8](repeating: 3, count: 32))

/// What the parties of claims send to the provider.
extension Shop {
  func file(_ id: ClaimID) -> ClaimFile? { core.accounts.claims[id] }
  func status(_ id: ClaimID) -> ClaimStatus? { file(id)?.status }
  func listing(_ id: ClaimID) -> ResaleListing? { core.listings(now: now).first { $0.claim == id } }

  /// What the hours that a claim keeps off the provider's market are worth.
  func heldMicros(_ id: ClaimID) -> Int64 { listing(id)?.committed.sum { $0.gpus * $0.slots.count * dollar / 2 } ?? 0 }

  /// Resells all but the first hour of a lease.
  mutating func resell(_ sale: Sale, at micros: Int64, by key: Identity = renter) -> ClaimID {
    send(.claim(claim(on: sale, for: key, ask: micros).signed(by: key, network: networkID)), from: key)
  }

  /// Pledges all but the first hour of a lease, and has the lender accept.
  mutating func pledge(_ sale: Sale, for loan: Int64, debt: Int64) -> ClaimID {
    var claim = claim(on: sale, for: lender, ask: 2 * dollar)
    claim.loan = Claim.Loan(dueTime: start + 40 * minute, warningBasisPoints: 0)
    claim.priceMicros = loan
    claim.capMicros = debt
    let id = send(.claim(claim.signed(by: renter, network: networkID)), from: renter)
    instruct(.accept, on: id, by: lender)
    return id
  }

  mutating func instruct(_ action: ClaimInstruction.Action, on id: ClaimID, by key: Identity = renter) {
    let instruction = ClaimInstruction(claim: id, action: action, time: now, transferCount: 0)
    _ = send(.instruction(instruction.signed(by: key, network: networkID)), from: key)
  }

  mutating func leave(_ sale: Sale, as key: Identity = renter) {
    let end = End(trade: sale.trade, time: now, reason: .givenUp, fault: .renter)
    let record = LeaseRecord(nil, SignedEnd(end, by: key, as: .renter, network: networkID))
    post(.received(.lease(LeaseMessage(trade: sale.trade, record: record).encoded()), from: key.nodeID))
  }

  /// Lets half a minute pass, and takes the offers off the book for which the ledger asks that.
  mutating func followListings() {
    skip(30 * second)
    for listing in core.listings(now: now) where listing.isClosing { post(.delisted(listing.claim, sales: 0)) }
  }

  private func claim(on sale: Sale, for beneficiary: Identity, ask: Int64) -> Claim {
    let hours = Claim.LeaseHours(
      lease: sale.trade, timetable: sale.hours.part(from: sale.terms.start + 60 * minute), ask: Price(micros: ask),
      gpuClass: sale.terms.gpuClass)
    return Claim(
      provider: provider.nodeID, grantor: sale.terms.buyer, beneficiary: beneficiary.nodeID, time: now,
      scope: .hours(hours), basisPoints: 9500)
  }

  private mutating func send(_ document: ClaimRecord, from key: Identity) -> ClaimID {
    let entry = ClaimEntry(provider: provider.nodeID, party: key.nodeID, document: document)
    post(.received(.account(AccountMessage(entries: [.claim(entry)]).encoded()), from: key.nodeID))
    return document.claim
  }
}
