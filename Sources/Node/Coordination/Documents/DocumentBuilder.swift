import Market
import NodeCore
import NodeCrypto

/// Makes the API's documents out of the core's values.
package struct DocumentBuilder {
  package let core: NodeCore
  package let now: Timestamp
  /// The tag of one of our orders.
  package let tag: (OrderID) -> String?
  let profiles = DecodedProfiles()

  package init(core: NodeCore, now time: Timestamp, tag: @escaping (OrderID) -> String? = { _ in nil }) {
    self.tag = tag
    self.core = core
    now = time
  }

  package var genesis: Genesis { core.genesis }

  package func start(of slot: Slot) -> Timestamp { genesis.start(of: slot) }
}
