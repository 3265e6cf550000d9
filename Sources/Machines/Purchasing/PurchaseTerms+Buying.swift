import Market
import NodeAPI
import NodeCrypto

/// How confirmed terms limit a purchase.
extension PurchaseTerms {
  /// How much later than planned a new machine may start, since a purchase takes a moment. A group takes a second round
  /// of messages.
  private static func slipMs(count: Int64, slotMs: TimeSpan) -> TimeSpan {
    max(min(count, 2) * slotMs, TimeSpan.minute.roundedUp(to: slotMs))
  }

  /// Whether a renter who has confirmed these terms gets at least as much from a newer plan, for no more.
  package func allows(_ other: PurchaseTerms, now: Timestamp, slotMs: TimeSpan) -> Bool {
    let slipMs = Self.slipMs(count: 2, slotMs: slotMs)
    // The confirmed deposit may have been made already, so another provider gets none.
    let lockableMicros = other.provider == provider ? lockedMicros : 0
    let isSameMachine = other.choice == choice && other.gpuClass == gpuClass && other.gpus == gpus
    let endsNoEarlier = isOpenEnded && other.startMs + other.durationMs + slipMs >= startMs + durationMs
    let isInTime = other.startMs - slipMs <= max(startMs, now) && (other.durationMs >= durationMs || endsNoEarlier)
    let isAffordable = other.totalMicros <= totalMicros && other.lockedMicros <= lockableMicros
    let endsAsCheaply = earlyEnd == .window || other.earlyEnd == .used
    let runsAsLongAlone =
      unattendedMs == 0
      || (other.unattendedMs > 0 && other.unattendedMs + slipMs >= min(unattendedMs, other.durationMs))
    let isAsFirm = other.interruptionNoticeMs ?? .max >= interruptionNoticeMs ?? .max
    return isSameMachine && isAsFirm && isInTime && isAffordable && endsAsCheaply && runsAsLongAlone
  }

  /// The bid that buys everything on these terms, or nothing.
  package func bid(for request: PurchaseRequest, slotMs: TimeSpan) -> OrderRequest {
    let count = request.machineCount
    var bid = OrderRequest(side: .bid, gpuClasses: [gpuClass], gpus: gpus, priceMicros: priceMicros)
    bid.durationMs = durationMs
    bid.timeInForce = "fok"
    bid.requirements = RequirementsDocument(provider: provider, region: request.region, noticeMs: interruptionNoticeMs)
    bid.partialMarket = request.partialMarket
    bid.machines = count == 1 ? nil : count
    bid.extends = request.extends ?? OrderRequest.newMachine
    // A group that is free only later must not be looked for from now on, slot by slot.
    if request.extends != nil || count > 1 { bid.startMs = startMs }
    bid.endMs = startMs + durationMs + (request.extends == nil ? Self.slipMs(count: count, slotMs: slotMs) : 0)
    return bid
  }
}

extension RequirementsDocument {
  init(provider: NodeID, region: String? = nil, noticeMs: TimeSpan?) {
    self.init()
    providers = [provider.hex]
    regions = region.map { [$0] }
    interruptible = noticeMs != nil
    minimumNoticeMs = noticeMs
  }
}
