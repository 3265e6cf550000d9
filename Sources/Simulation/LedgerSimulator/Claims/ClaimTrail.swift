import NodeCrypto
import Wire

/// The documents about claims, read off the messages that have arrived. It shares no code with the ledger.
struct ClaimTrail {
  /// The kinds of postings, by their numbers in `claim.proto`.
  enum Kind: UInt32 {
    case hours = 1
    case price, repayment, proceeds, loan, repaid, refund

    var isCharge: Bool { rawValue <= Kind.repayment.rawValue }
  }

  struct Posting {
    let claim: Digest
    let party: NodeID
    let kind: Kind
    let micros: Int64
    let revision: UInt64
    /// The lease of hours; otherwise nil.
    let lease: TradeID?
  }

  private(set) var claims: [Digest: WireClaim] = [:]
  /// The version of each posting that counts.
  private(set) var postings: [[UInt8]: Posting] = [:]

  mutating func note(_ entry: WireClaimEntry) {
    switch entry.document {
    case .claim(let signed)?: claims[Blake2b.hash(Array(signed.statement))] = try? .decode(Array(signed.statement))
    case .posting(let signed)?: notePosting(Array(signed.statement))
    case .instruction, .status, .statement, nil: break
    }
  }

  /// The sum of a claim's postings of one kind.
  func micros(_ kind: Kind, of claim: Digest, to isIncluded: (NodeID) -> Bool = { _ in true }) -> Int64 {
    postings.values.filter { $0.claim == claim && $0.kind == kind && isIncluded($0.party) }.reduce(0) { $0 + $1.micros }
  }

  /// What all claims charge for the hours that they have taken out of a lease.
  func hoursMicros(of lease: TradeID) -> Int64 {
    postings.values.filter { $0.lease == lease }.reduce(0) { $0 + $1.micros }
  }

  private mutating func notePosting(_ bytes: [UInt8]) {
    guard let wire = try? WireClaimPosting.decode(bytes), let claim = Digest(bytes: wire.claim),
      let party = NodeID(bytes: wire.party), let kind = Kind(rawValue: wire.kind)
    else { return }
    let soldLease = try? WireLease.decode(Array(WireCharge.decode(Array(wire.sale.charge)).lease))
    let key = claim.bytes + party.bytes + [UInt8(kind.rawValue)] + Array(soldLease?.trade ?? .init())
    let posting = Posting(
      claim: claim, party: party, kind: kind, micros: Int64(wire.micros), revision: wire.revision,
      lease: TradeID(bytes: wire.lease))
    if let known = postings[key], kind == .hours ? known.revision > posting.revision : known.micros > posting.micros {
      return
    }
    postings[key] = posting
  }
}
