import Market
import NodeCore

/// Makes the API's documents out of the core's values.
struct DocumentBuilder {
  let core: NodeCore
  let now: Timestamp
  let profiles = DecodedProfiles()

  var genesis: Genesis { core.genesis }

  func milliseconds(_ slot: Slot) -> Int64 { genesis.start(of: slot).milliseconds }
}
