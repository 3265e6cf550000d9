import Market
import NodeCore

/// Makes the API's documents out of the core's values.
package struct DocumentBuilder {
  package let core: NodeCore
  package let now: Timestamp
  let profiles = DecodedProfiles()

  package init(core: NodeCore, now time: Timestamp) {
    self.core = core
    now = time
  }

  package var genesis: Genesis { core.genesis }

  package func milliseconds(_ slot: Slot) -> Int64 { genesis.start(of: slot).milliseconds }
}
