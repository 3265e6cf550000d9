import Gossip
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Providers' profiles.
extension APIServer {
  func addProfileRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("profiles") { _, _ in
      try await json(runtime.read { core, now in DocumentBuilder(core: core, now: now).profileDocument(of: core.own) })
    }
    api.get("profiles/:node") { _, context in
      let node = try await node(context)
      await runtime.fetchProfiles(of: [node])
      await runtime.waitForProfiles(of: [node])
      return try await json(
        runtime.read { core, now in DocumentBuilder(core: core, now: now).profileDocument(of: node) })
    }
  }
}

extension NodeRuntime {
  /// How long a request waits for profiles. The search continues afterwards.
  private static let profilePatience = Duration.seconds(2)

  /// Starts a search for those of the nodes' profiles that are missing.
  func fetchProfiles(of nodes: [NodeID]) async {
    for node in await missingProfiles(of: nodes) { post(.fetchProfile(node)) }
  }

  /// Returns when the profiles that are being fetched have arrived, or after a short time.
  func waitForProfiles(of nodes: [NodeID]) async {
    let deadline = ContinuousClock.now + Self.profilePatience
    while await !missingProfiles(of: nodes).isEmpty, ContinuousClock.now < deadline {
      guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { return }
    }
  }

  /// The nodes whose profiles could still arrive: not those without a feed, or with a version that has no profiles.
  private func missingProfiles(of nodes: [NodeID]) async -> [NodeID] {
    guard !nodes.isEmpty else { return [] }
    return await read { core, _ in
      let older = Set(core.peers.filter { $0.hasGreeted && !$0.features.contains(.bulletins) }.map(\.node))
      return nodes.filter { node in
        let canPublish = node != core.own && !older.contains(node) && core.feeds.head(of: node).sequence > 0
        return canPublish && core.board.profile(of: node) == nil
      }
    }
  }
}
