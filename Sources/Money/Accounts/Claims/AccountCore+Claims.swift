import Claims
import Leases
import Market
import NodeCrypto
import Settlement

/// Keeping the documents about claims: which are taken from another node, and what they mean for its credit.
extension AccountCore {
  /// The claims that any account may hold without this node having answered. Each trade makes room for more.
  private static let baseClaims = 32
  private static let claimsPerCharge = 8
  /// The most postings of one claim.
  private static let maximumPostings = 200_000

  /// All keys of the owner that has or had a key.
  public func keys(of node: NodeID) -> Set<NodeID> {
    ownKeys.contains(node) ? Set(ownKeys) : accounts[presentKey(of: node)]?.keys.union([node]) ?? [node]
  }

  /// Whether this node is a claim's provider.
  public func provides(_ claim: Claim) -> Bool { ownKeys.contains(claim.provider) }

  /// The claims on a lease that its provider has to honour. Anybody can send a claim that names a lease.
  public func claims(on sale: Sale) -> [ClaimFile] {
    claims.claims(on: sale.trade).filter {
      $0.claim.provider == sale.terms.provider && $0.claim.grantor == sale.terms.buyer
    }
  }

  // MARK: Adding

  /// Adds the entries about claims to the book, each claim before its other documents.
  mutating func fileClaims(among entries: [AccountEntry]) {
    func order(_ entry: ClaimEntry) -> Int {
      switch entry.document {
      case .claim: 0
      case .status: 1
      case .instruction, .posting, .statement: 2
      }
    }
    for entry in entries.compactMap(\.claim).sorted(by: { order($0) < order($1) }) {
      if let node = counterparty(of: (entry.provider, entry.party)) { file(entry, in: node) }
    }
  }

  /// The claims that the lease or the offer of a trade belongs to.
  func claims(affectedBy sale: Sale) -> [ClaimID] {
    claims(on: sale).map(\.id) + [claims.claim(selling: sale.terms.offer)?.id].compactMap { $0 }
  }

  private mutating func file(_ entry: ClaimEntry, in node: NodeID) {
    claims.insert(entry.document, account: node)
    guard let file = claims[entry.document.claim] else { return }
    // A stranger can send copies of documents, so it matters who has signed them and whom they name.
    if ownKeys.contains(entry.document.signer), !provides(file.claim) || file.parties.contains(entry.party) {
      accounts[node]?.hasClaims = true
    }
  }

  /// Adds documents to the account between a claim's provider and a party, where they are missing. They are written
  /// together, by the next ``proceed(_:restating:now:into:)``.
  ///
  /// - Returns: the other owner, if anything was added.
  mutating func record(_ documents: [ClaimRecord], of claim: Claim, with party: NodeID) -> NodeID? {
    guard let node = counterparty(of: (claim.provider, party)) else { return nil }
    ensureAccount(with: node)
    var hasAdded = false
    for document in documents {
      let entry = ClaimEntry(provider: claim.provider, party: party, document: document)
      let known = accounts[node]?.record[entry.key]?.claim?.document
      guard known.map(document.supersedes) ?? true else { continue }
      accounts[node]?.add(.claim(entry), isOwn: true)
      file(entry, in: node)
      hasAdded = true
    }
    return hasAdded ? node : nil
  }

  // MARK: What is taken from the other node

  /// Whether an entry is taken now. The others about a claim have to wait until the claim is on disk.
  func accepts(_ entry: ClaimEntry, isNew: Bool, in account: Account, now: Timestamp) -> Bool {
    let latest = now + policy.rules.skewMilliseconds
    if case .claim(let signed) = entry.document {
      guard signed.statement.provider == entry.provider else { return false }
      return ownKeys.contains(signed.signer) || (signed.statement.time <= latest && hasRoom(for: signed, in: account))
    }
    guard let file = claims[entry.document.claim], file.claim.provider == entry.provider else { return false }
    let claimEntry = ClaimEntry(provider: entry.provider, party: entry.party, document: .claim(file.signedClaim))
    guard account.record[claimEntry.key] != nil else { return false }
    let providerKeys = provides(file.claim) ? Set(ownKeys) : account.keys
    let isByProvider = providerKeys.contains(entry.document.signer)
    switch entry.document {
    case .claim: return false
    case .instruction(let signed):
      // The provider shows the borrower that the lender has accepted.
      let isAcceptance = signed.signer == file.claim.beneficiary && signed.statement.action == .accept
      return ownKeys.contains(signed.signer) || account.keys.contains(signed.signer) || isAcceptance
    case .status: return isByProvider
    case .posting(let signed):
      guard isByProvider, signed.statement.party == entry.party else { return false }
      let hasRoom = !isNew || file.postingCount < Self.maximumPostings
      return provides(file.claim) || (hasRoom && isAuthorised(signed.statement, by: file, in: account))
    case .statement(let signed):
      let month = signed.statement.month.times
      guard isByProvider, signed.statement.party == entry.party, let period = file.claim.earnings?.period else {
        return false
      }
      return provides(file.claim) || (period.since < month.upperBound && month.upperBound <= latest && isTied(to: file))
    }
  }

  private func hasRoom(for signed: Signed<Claim>, in account: Account) -> Bool {
    let claim = signed.statement
    let known = claims.claims(with: account.node)
    guard provides(claim) else {
      return known.count { !provides($0.claim) && !isTied(to: $0) } < Self.baseClaims
    }
    // A lender returns a pledge that a restored provider has lost.
    let isOwnLease = account.keys.contains(claim.grantor)
    guard isOwnLease || (account.keys.contains(claim.beneficiary) && restore != nil) else { return false }
    let undecided = known.count { $0.status == nil }
    guard isOwnLease else { return undecided < Self.baseClaims }
    return account.record.chargeCount > 0
      && known.count < Self.baseClaims + Self.claimsPerCharge * account.record.chargeCount
  }

  /// Whether this node has granted or accepted a claim.
  private func isTied(to file: ClaimFile) -> Bool {
    ownKeys.contains(file.claim.grantor) || file.isAccepted(by: Set(ownKeys))
  }

  /// Whether this node has signed for what a posting charges it.
  private func isAuthorised(_ posting: ClaimPosting, by file: ClaimFile, in account: Account) -> Bool {
    let claim = file.claim
    switch posting.kind {
    case .hours:
      guard posting.party == claim.grantor, let hours = claim.hours, posting.lease == hours.lease,
        let lease = account.journal.charges[hours.lease], !account.journal.isSold(lease)
      else { return false }
      return posting.micros <= lease.sale.terms.price.cost(gpuSeconds: hours.timetable.gpuSeconds)
    case .price:
      return posting.party == claim.beneficiary && posting.micros == claim.priceMicros && isTied(to: file)
    case .repayment:
      let isRequested = file.instruction(.repay, by: Set(ownKeys)) != nil
      return posting.party == claim.grantor && isRequested && posting.micros <= claim.capMicros ?? 0
    case .proceeds, .loan, .repaid, .refund:
      return isTied(to: file)
    }
  }

  // MARK: Credit

  /// The prices and repayments in an account that are charged and have not taken effect, in micro-units. They are
  /// refunded if they never do, so they count against nobody's credit.
  func pendingClaimMicros(with node: NodeID) -> (incoming: Int64, outgoing: Int64) {
    guard let account = accounts[node], account.hasClaims else { return (0, 0) }
    let pending = claims.openClaims(with: node).compactMap { file -> (isIncoming: Bool, micros: Int64)? in
      guard let key = file.awaitedPosting?.key, key.kind != .hours else { return nil }
      return account.journal.claimPostings[key].map { (provides(file.claim), $0.statement.micros) }
    }
    return (pending.filter(\.isIncoming).sum(\.micros), pending.filter { !$0.isIncoming }.sum(\.micros))
  }

  /// What a node has been billed for resold hours, in micro-units. It may be the seller under another key.
  func resalePurchaseMicros(of node: NodeID) -> Int64 {
    guard !claims.files.isEmpty, let journal = accounts[node]?.journal else { return 0 }
    let offers = journal.soldMicrosByOffer.filter { claims.claim(selling: $0.key) != nil }
    return offers.values.sum { $0 }
  }
}
