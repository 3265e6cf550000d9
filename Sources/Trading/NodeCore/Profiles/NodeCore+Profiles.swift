import Gossip
import Market
import NodeCrypto
import Profiles
import Settlement

/// Profiles and proofs of broken leases: publishing our ones, and reading those of others.
extension NodeCore {
  /// The bulletins that this node keeps.
  public var board: BulletinBoard { gossip.board }

  /// What this node's profile says, or will say once it may be published.
  public var ownProfile: Profile { profileSchedule.wanted }

  /// The latest profile of a node; nil if none has arrived.
  public func profile(of node: NodeID) -> SignedProfile? { gossip.board.profile(of: node)?.signedProfile }

  /// Whether a provider's profile says that strangers have to pay first.
  public func requiresCover(_ provider: NodeID) -> Bool { profile(of: provider)?.profile.terms?.requiresCover == true }

  /// The proofs that a node, or a key that it took over from, broke leases; the latest first.
  public func brokenLeases(of node: NodeID) -> [BrokenLease] {
    let bulletins = exchange.predecessors.names(of: node).flatMap { gossip.board.brokenLeases(of: $0) }
    return bulletins.compactMap { bulletin in
      guard case .brokenLease(let proof)? = try? BulletinContent(decoding: bulletin.bytes) else { return nil }
      return proof
    }
  }

  /// Adds a bulletin from the store. Returns one that the store no longer needs, if any.
  public mutating func restore(_ content: BulletinContent) -> Bulletin? {
    let obsolete = gossip.restore(content.bulletin)
    var changes: [Change] = []
    countBrokenLeases(of: content.bulletin.subject, into: &changes)
    if case .profile(let signed) = content, signed.signer == own, let latest = profile(of: own)?.profile {
      profileSchedule.notePublished(latest)
      // Each part stays as it was until its source has spoken, so that a restart does not blank the profile.
      profileSchedule.want(latest)
    }
    return obsolete
  }

  /// When our profile is to be signed next; nil while the node has no feed or may not sign.
  var nextProfile: Timestamp? {
    guard let due = profileSchedule.nextDue, state == .running, writeGuard.clockDifference == nil else { return nil }
    return gossip.publishedOwnSequence > 0 && restState == .awake ? due : nil
  }

  mutating func publishProfile(now: Timestamp, into effects: inout [NodeEffect]) {
    guard nextProfile != nil, let profile = profileSchedule.takeDue(now: now) else { return }
    let bulletin = profile.signed(by: identity, network: genesis.networkID).bulletin
    // Peers would disconnect a node that sent an invalid profile.
    switch Bulletin.verifying(bulletin.bytes, network: genesis.networkID) {
    case .success: gossip.publish(bulletin, now: now, into: &gossipEffects)
    case .failure(let fault): effects.append(.profileRefused(reason: fault.reason))
    }
  }

  /// Follows a change of the board.
  mutating func bulletinChanged(_ bulletin: Bulletin) {
    switch bulletin.slot {
    case .profile:
      trader.noteProfile(of: bulletin.subject)
      if bulletin.subject == own, let latest = profile(of: own) { profileSchedule.notePublished(latest.profile) }
    case .brokenLease:
      var changes: [Change] = []
      countBrokenLeases(of: bulletin.subject, into: &changes)
      consider(changes)
      trader.noteOrders(of: bulletin.subject)
    case .heartbeat, .unknown: break
    }
  }

  mutating func countBrokenLeases(of node: NodeID, into changes: inout [Change]) {
    trader.count(brokenLeases: gossip.board.brokenLeases(of: node).count, of: node, into: &changes)
  }

  /// Keeps direct links to counterparties, and to nodes whose profiles the peers may lack.
  mutating func keepDirectLinks(now: Timestamp) {
    linkedForProfiles = gossip.soughtProfiles
    let counterparties = trader.undecidedParties
    gossip.keepWhole(counterparties)
    let wanted = restState == .resting ? leaseParties : counterparties + leaseParties + linkedForProfiles
    gossip.wants(directly: wanted, now: now, into: &gossipEffects)
  }
}
