import Coordination
import Gossip
import NodeCore
import NodeCrypto
import Profiles
import Wire

/// What the writer tells its observers.
enum NodeUpdate {
  /// The node is about to trade. An event that an observer hands it now comes before all others.
  case beginning
  case greeted(NodeID, Delivery)
  case heard(CounterpartyMessage, from: NodeID)
  case disconnected(connection: ConnectionID)
  case profile(SignedProfile)
  /// An entry of this node's feed is on its way to the disk.
  case wrote(SignedEntry, [Operation])
  case settled([NewTrade])
  /// A peer has returned an entry of this node's feed, so the store was an old one.
  case foundOwnEntry
  case restChanged(RestState)
}
