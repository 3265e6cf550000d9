import Coordination
import Gossip
import NodeCrypto
import Profiles
import Records

/// What the writer tells its observers.
enum NodeUpdate {
  /// The node is about to trade. An event that an observer hands it now comes before all others.
  case beginning
  case greeted(NodeID, Delivery)
  case heard(CounterpartyMessage, from: NodeID)
  case disconnected(connection: UInt64)
  case profile(SignedProfile)
  /// This node has placed an offer.
  case offered
  case settled([NewTrade])
  /// A peer has returned an entry of this node's feed, so the store was an old one.
  case foundOwnEntry
  case restChanged(RestState)
}
