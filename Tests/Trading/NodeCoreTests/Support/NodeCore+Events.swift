import Market
import NodeCrypto
import Settlement
import Testing

@testable import NodeCore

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

  /// The ledger reports a sale of H100s.
  mutating func noteSale(_ trade: TradeID, gpus: Int32, slots: SlotRange, of offer: OrderID) {
    let terms = Terms(
      offer: offer, bid: .nobody, provider: own, buyer: .nobody, takerSide: .bid,
      gpuClass: genesis.gpuClass(at: TestMarket.h100).id, gpus: gpus, start: genesis.start(of: slots.start),
      end: genesis.start(of: slots.end), price: Price(micros: 0), total: Amount(micros: 0), currency: genesis.currency,
      deadline: epoch, makerSequence: 0, makerHead: .nobody, nonce: Terms.Nonce(high: 0, low: 0))
    take(.supply(.sold(trade, terms)))
  }

  /// Does what follows every event, which includes checking the legs that makers have freed.
  mutating func proceed(now: Timestamp) {
    var effects: [NodeEffect] = []
    proceed(now: now, into: &effects)
  }
}
