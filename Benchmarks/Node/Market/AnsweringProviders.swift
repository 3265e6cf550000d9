import Gossip
import NodeCrypto

/// The cheapest played providers. A node plans only with providers that answer, and these cannot be dialled, so they
/// call it while it plans.
struct AnsweringProviders: Sendable {
  /// As many as the plans that a node looks for.
  static let count: Int = 3
  private static let pause: Duration = .milliseconds(100)

  let identities: [Identity]
  let network: NetworkID

  /// Keeps them connected to a node until the task is cancelled.
  func call(_ address: PeerAddress?) -> Task<Void, Never> {
    guard let address else { preconditionFailure("the node has no address") }
    return Task {
      await withDiscardingTaskGroup { group in
        for identity in identities { group.addTask { await stayConnected(to: address, as: identity) } }
      }
    }
  }

  private func stayConnected(to address: PeerAddress, as identity: Identity) async {
    repeat {
      let link = DirectLink(to: address)
      // If it never gets through, the benchmark reports that no plan names the provider.
      if (try? await link.connect(as: identity, network: network)) != nil {
        for await case .failed in link.events { break }
      }
      await link.close()
    } while (try? await Task.sleep(for: Self.pause)) != nil
  }
}
