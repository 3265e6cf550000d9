import Market
import NodeCore
import NodeCrypto
import Wire

/// An open offer in a played feed, with what is sold of it.
struct PlayedOffer: Sendable {
  let id: OrderID
  let price: Price
  private let order: CheckpointItems.LiveOrder
  /// By how much the number of sold GPUs changes at the start of a slot.
  private var changes: [Slot: Int] = [:]

  /// An offer that is the only operation of the entry at `sequence`.
  init(_ offer: Offer, by author: NodeID, sequence: UInt64, at time: Timestamp, genesis: Genesis) {
    let position = FeedPosition(sequence: sequence, index: 0)
    id = OperationPosition(author: author, time: time, sequence: sequence, index: 0).orderID(network: genesis.networkID)
    price = offer.price
    order = CheckpointItems.LiveOrder(position: position, time: time, priority: position, body: .offer(offer))
  }

  /// Notes that one GPU is sold in these slots.
  mutating func take(_ slots: SlotRange) {
    changes[slots.start, default: 0] += 1
    changes[slots.end, default: 0] -= 1
  }

  /// The payload of a checkpoint that restates this offer besides what `part` says.
  func payload(restatedIn part: CheckpointPart, codec: OperationCodec) -> [UInt8] {
    var part = part
    part.items.orders = [order]
    // Only a node's core can make the items for takings, so they are added to the encoded part.
    guard var payload = try? WirePayload.decode(codec.encode(.checkpoint(part))) else {
      preconditionFailure("a checkpoint of our own cannot be read")
    }
    payload.operations[0].checkpoint.takings = takings(genesis: codec.genesis)
    return payload.encoded()
  }

  /// The longest runs of slots in which equally many GPUs are sold.
  private func takings(genesis: Genesis) -> [WireCheckpointTaking] {
    let steps = changes.filter { $0.value != 0 }.sorted { $0.key < $1.key }
    var takings: [WireCheckpointTaking] = []
    var sold = 0
    for (step, next) in zip(steps, steps.dropFirst()) {
      sold += step.value
      guard sold > 0 else { continue }
      var taking = WireCheckpointTaking()
      taking.sequence = order.position.sequence
      taking.gpus = UInt32(sold)
      taking.startMs = genesis.start(of: step.key).wire
      taking.endMs = genesis.start(of: next.key).wire
      takings.append(taking)
    }
    return takings
  }
}
