import Gossip
import Market
import NodeCrypto

/// The settings with which a node starts.
public struct NodeConfiguration: Sendable {
  /// The optional parts of the protocol that this version speaks.
  public static let allFeatures: PeerFeatures = [.bulletins, .relay, .history, .interruptible, .rollCall]

  /// The market.
  public var genesis: Genesis
  /// The node's key.
  public var identity: Identity
  /// The name and version of the software, as peers see it.
  public var agent: String
  /// The port on which the node can be dialled; 0 if it cannot be dialled.
  public var listenPort: UInt16
  /// The host under which others reach the node, if it is not the address that they see.
  public var advertisedHost: String?
  /// The addresses to dial first.
  public var bootstrap: [PeerAddress]
  /// The seed of all randomness: jitter, the choice of peers, nonces.
  public var seed: UInt64
  /// The local constants of the gossip.
  public var gossip: GossipParameters
  /// Whether others' feeds and trades are kept whole, rather than pruned, archived and forgotten.
  public var keepsHistory: Bool
  /// What is known of the store from which the node is restored.
  public var store: StoreOrigin
  /// Whether the last run ended without writing the entries that it held.
  public var hasCrashed: Bool = false
  /// The optional parts of the protocol that the node speaks.
  public var features = allFeatures

  /// What all keys that are not established may use together.
  public var newKeyAllowanceBytes: Int {
    get { gossip.newKeyAllowanceBytes }
    set { gossip.newKeyAllowanceBytes = newValue }
  }

  public init(
    genesis: Genesis, identity: Identity, agent: String, listenPort: UInt16, advertisedHost: String?,
    bootstrap: [PeerAddress], seed: UInt64, gossip: GossipParameters = .standard, keepsHistory: Bool = false,
    store: StoreOrigin = .latest
  ) {
    self.genesis = genesis
    self.identity = identity
    self.agent = agent
    self.listenPort = listenPort
    self.advertisedHost = advertisedHost
    self.bootstrap = bootstrap
    self.seed = seed
    self.gossip = gossip
    self.keepsHistory = keepsHistory
    self.store = store
  }
}
