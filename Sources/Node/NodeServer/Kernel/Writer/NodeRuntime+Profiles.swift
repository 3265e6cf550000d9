import Gossip
import Logging
import NodeCore
import NodeCrypto
import Profiles
import Store

/// Profiles, and bulletins on disk.
extension NodeRuntime {
  /// Changes a part of this node's profile; from any thread. The core publishes it when the rate allows.
  nonisolated func updateProfile(_ change: @escaping @Sendable (inout Profile) -> Void) { post(.changeProfile(change)) }

  func save(_ bulletin: Bulletin) {
    writer.keep(.bulletin(StoredBulletin(name: bulletin.name, bytes: bulletin.bytes))) {}
  }

  func deleteBulletin(named name: Bulletin.Name) { writer.keep(.bulletin(StoredBulletin(name: name, bytes: nil))) {} }

  /// How a node's profile says that it is reached. A missing profile is requested for the next attempt.
  func reach(of peer: NodeID) -> Reach {
    if let reach = core.profile(of: peer)?.profile.reach { return reach }
    post(.fetchProfile(peer))
    return Reach()
  }

  nonisolated static let rollCallTimeout: Duration = .seconds(10)
  private nonisolated static let termsTimeout: Duration =
    .milliseconds(ProfileSchedule.pauseMilliseconds) + .seconds(4)

  /// Has nodes called, and returns when the presence of the first few is known.
  func callRoll(_ nodes: [NodeID], awaiting count: Int) async {
    guard nodes.contains(where: { core.presence(of: $0) == nil }) else { return }
    post(.callRoll(nodes))
    await waitUntil(atMost: Self.rollCallTimeout) { core in
      nodes.prefix(count).allSatisfy { core.presence(of: $0) != nil }
    }
  }

  /// Starts a search for those of the nodes' profiles that are missing.
  func fetchProfiles(of nodes: [NodeID]) {
    for node in core.missingProfiles(of: nodes) { post(.fetchProfile(node)) }
  }

  /// Returns when the profiles that are being fetched have arrived, or after a short time. The search continues.
  func waitForProfiles(of nodes: [NodeID]) async {
    await waitUntil(atMost: .seconds(2)) { $0.missingProfiles(of: nodes).isEmpty }
  }

  /// Returns when the providers' terms are known, or after a short time. Terms can trail a first offer, because a node
  /// pauses between two profiles.
  func waitForTerms(of providers: [NodeID]) async {
    fetchProfiles(of: providers)
    await waitUntil(atMost: Self.termsTimeout) { core in
      providers.allSatisfy { core.profile(of: $0)?.profile.terms != nil || !core.mayHaveProfile($0) }
    }
  }
}

extension NodeCore {
  /// The nodes whose profiles could still arrive.
  fileprivate func missingProfiles(of nodes: [NodeID]) -> [NodeID] {
    nodes.filter { board.profile(of: $0) == nil && mayHaveProfile($0) }
  }

  /// False for this node, one without a feed, and one that does not speak of profiles.
  fileprivate func mayHaveProfile(_ node: NodeID) -> Bool {
    if let peer = peer(node), peer.hasGreeted, !peer.features.contains(.bulletins) { return false }
    return node != own && feeds.head(of: node).sequence > 0
  }
}
