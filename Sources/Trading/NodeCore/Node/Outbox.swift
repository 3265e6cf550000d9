import Gossip
import NodeCrypto
import Settlement

/// What waits for the next own entry, and the entry that is on its way to the disk.
struct Outbox: Sendable {
  /// One of our entries on its way to the disk.
  struct InFlight: Sendable {
    var entry: SignedEntry
    /// The nodes that it concerns, which get it first.
    var counterparties: [NodeID] = []
    /// The commands that it carries out, with their orders.
    var replies: [(id: CommandID, order: OrderID)] = []
    /// The trades that it changes. The changes are reported when it is on disk.
    var trades: [TradeID] = []
    /// The command by which the entry hands over to a new key.
    var rotation: CommandID?
  }

  /// Commands for the next entry, first come first.
  var commands: [(id: CommandID, command: OrderCommand)] = []
  /// A new key to which our feed is to be handed over with the next entry.
  var rotation: (id: CommandID, signed: Signed<Handover>)?
  /// The entry on its way to the disk: one at a time.
  var inFlight: InFlight?

  /// Refuses all that waits.
  mutating func refuseWaiting(_ refusal: CommandRefusal, into effects: inout [NodeEffect]) {
    for waiting in commands { effects.append(.reply(waiting.id, .failure(refusal))) }
    commands = []
    refuseRotation(refusal, into: &effects)
  }

  /// Refuses the handover that waits.
  mutating func refuseRotation(_ refusal: CommandRefusal, into effects: inout [NodeEffect]) {
    guard let waiting = rotation else { return }
    rotation = nil
    effects.append(.rotated(waiting.id, .failure(refusal)))
  }

  /// Answers the commands in the entry under way, although it is not on disk.
  mutating func refuseInFlight(_ refusal: CommandRefusal, into effects: inout [NodeEffect]) {
    for reply in inFlight?.replies ?? [] { effects.append(.reply(reply.id, .failure(refusal))) }
    inFlight?.replies = []
    if let id = inFlight?.rotation { effects.append(.rotated(id, .failure(refusal))) }
    inFlight?.rotation = nil
  }
}
