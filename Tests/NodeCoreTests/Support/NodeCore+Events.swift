import Market
import NodeCore
import Testing

extension NodeCore {
  /// Handles one of the events that must have no effects.
  mutating func take(_ event: NodeEvent, now: Timestamp = epoch) {
    var effects: [NodeEffect] = []
    handle(event, now: now, into: &effects)
    #expect(effects.isEmpty)
  }

  /// The worker reports so many H100s.
  mutating func install(_ gpus: Int64, availability: MachineAvailability = MachineAvailability()) {
    take(.supply(.machineChanged(gpus: [TestMarket.h100: gpus], availability: availability, cluster: nil)))
  }
}
