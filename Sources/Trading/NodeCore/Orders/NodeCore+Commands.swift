import Market

/// Taking commands that place, cancel and amend this node's orders.
extension NodeCore {
  /// Takes a command: refuses it at once, or queues it for the next entry.
  mutating func take(
    _ command: OrderCommand, id: CommandID, now: Timestamp, into effects: inout [NodeEffect]
  ) {
    let command = ownOffers.completing(command, at: now)
    let refusal = obstacle(now: now).map(CommandRefusal.waiting) ?? trader.refusal(of: command, at: now, facts)
    if let refusal {
      effects.append(.reply(id, .failure(refusal)))
    } else {
      outbox.commands.append((id, command))
    }
  }

  /// Why a command would be refused now; nil if it would be carried out. Nothing is written.
  public mutating func refusal(ofTrying command: OrderCommand, now: Timestamp) -> CommandRefusal? {
    if let obstacle = obstacle(now: now) { return .waiting(obstacle) }
    return trader.refusal(of: ownOffers.completing(command, at: now), at: now, facts)
  }
}
