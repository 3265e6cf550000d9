import Gossip
import Market
import NodeCrypto
import Settlement
import Wire

/// Reads and writes the operations of purchases.
extension OperationCodec {
  /// The most legs of this node's purchases. A checkpoint has to restate all of them in one entry.
  var maximumLegs: Int {
    min(Confirmation.legCounts.upperBound, (genesis.limits.entryBytes - 2 * EntryBuilder.headerBytes) / Self.legBytes)
  }

  /// More than a leg's terms and acceptance with both signatures.
  static let legBytes = 800

  func read(_ wire: WirePurchase, index: Int, of entry: SignedEntry) throws(OperationError) -> Operation {
    let legs = try legs(wire.legs, index)
    for leg in legs {
      try checkTimes(of: leg.statement, index, of: entry)
      let latest = leg.statement.deadline + genesis.limits.proposalMilliseconds
      guard let confirmBy = leg.statement.leg?.confirmBy, confirmBy <= latest else {
        throw .field(
          index: index, name: "confirm_ms", value: "\(leg.statement.leg?.confirmBy ?? 0)",
          allowed: "\(leg.statement.deadline) to \(latest)")
      }
    }
    return .purchase(legs)
  }

  /// Reads the legs of one purchase. They share one bid and its deadlines, and each is of another offer.
  func legs(_ wire: [WirePropose], _ index: Int) throws(OperationError) -> [Signed<Terms>] {
    guard Confirmation.legCounts.contains(wire.count) else {
      throw .field(
        index: index, name: "legs", value: "\(wire.count)",
        allowed: "\(Confirmation.legCounts.lowerBound) to \(Confirmation.legCounts.upperBound)")
    }
    var legs: [Signed<Terms>] = []
    for propose in wire {
      legs.append(try terms(Array(propose.terms), signature: Array(propose.takerSignature), index))
    }
    let purchase = Confirmation.purchase(of: legs.map(\.statement.legDigest), network: genesis.networkID)
    let first = legs[0].statement
    for leg in legs {
      guard leg.statement.leg?.purchase == purchase else {
        throw .field(
          index: index, name: "purchase", value: leg.statement.leg?.purchase.hex ?? "missing",
          allowed: "\(purchase), the hash of the legs")
      }
      guard leg.statement.bid == first.bid, leg.statement.buyer == first.buyer,
        leg.statement.deadline == first.deadline,
        leg.statement.leg?.confirmBy == first.leg?.confirmBy
      else {
        throw .field(
          index: index, name: "legs", value: "with different bids or deadlines",
          allowed: "one bid, one pair of deadlines")
      }
    }
    guard Set(legs.map(\.statement.offer)).count == legs.count else {
      throw .field(index: index, name: "legs", value: "two of one offer", allowed: "each of another offer")
    }
    return legs
  }

  func read(_ wire: WireConfirm, index: Int, of entry: SignedEntry) throws(OperationError) -> Operation {
    let (confirmation, acceptances) = try confirm(wire, by: entry.author, index)
    let stated = confirmation.statement
    guard stated.time == entry.time, stated.sequence == entry.sequence, stated.previous == entry.previous else {
      throw .field(
        index: index, name: "confirmation", value: "for another place",
        allowed: "sequence \(entry.sequence), time \(entry.time)")
    }
    return .confirm(confirmation, acceptances)
  }

  /// Reads a confirm, which may be of an earlier entry.
  func confirm(
    _ wire: WireConfirm, by taker: NodeID, _ index: Int
  ) throws(OperationError) -> (Signed<Confirmation>, [Signed<Acceptance>]) {
    let confirmation = try confirmation(wire.confirmation, wire.takerSignature, by: taker, index)
    let legs = confirmation.statement.legs
    guard wire.legs.count == legs.count else {
      throw .field(index: index, name: "legs", value: "\(wire.legs.count)", allowed: "\(legs.count), as confirmed")
    }
    var acceptances: [Signed<Acceptance>] = []
    for (leg, receipt) in zip(legs, wire.legs) {
      let signed = try acceptance(receipt, index)
      guard leg.acceptance == Blake2b.hash(signed.bytes) else {
        throw .field(
          index: index, name: "acceptance", value: "of trade \(signed.statement.trade)",
          allowed: "the one that the confirmation names")
      }
      acceptances.append(signed)
    }
    return (confirmation, acceptances)
  }

  private func confirmation(
    _ bytes: some Collection<UInt8>, _ signature: some Collection<UInt8>, by taker: NodeID, _ index: Int
  ) throws(OperationError) -> Signed<Confirmation> {
    let signature = try self.signature(signature, "taker_signature", index)
    let decoded: Confirmation
    do {
      decoded = try Confirmation(decoding: Array(bytes), network: genesis.networkID)
    } catch { throw .trade(index: index, error) }
    return Signed(decoded, signer: taker, bytes: Array(bytes), signature: signature)
  }

  func read(_ wire: WireWithdraw, index: Int) throws(OperationError) -> Operation {
    let most = UInt32(Confirmation.legCounts.upperBound)
    guard zip(wire.silent, wire.silent.dropFirst()).allSatisfy({ $0 < $1 }), wire.silent.last ?? 0 < most else {
      throw .field(
        index: index, name: "silent", value: "\(wire.silent.map(String.init).joined(separator: ", "))",
        allowed: "positions of legs below \(most), ascending, each once")
    }
    return .withdraw(try identifier(wire.purchase, "purchase", index), silent: wire.silent.map(Int.init))
  }

  func read(_ wire: WireSettle, index: Int) throws(OperationError) -> Operation {
    .settle(
      try identifier(wire.trade, "trade", index),
      try confirmation(
        wire.confirmation, wire.takerSignature, by: try identifier(wire.taker, "taker", index), index))
  }

  func read(_ wire: WireFree, index: Int) throws(OperationError) -> Operation {
    guard wire.sequence > 0, wire.sequence <= 1 << 53 else {
      throw .field(index: index, name: "sequence", value: "\(wire.sequence)", allowed: "1 to 2^53")
    }
    return .free(
      try identifier(wire.trade, "trade", index),
      by: EntryReference(sequence: wire.sequence, entry: try identifier(wire.entry, "entry", index)))
  }

  // MARK: Writing

  func wire(_ legs: [Signed<Terms>]) -> WirePurchase {
    var out = WirePurchase()
    out.legs = legs.map { wire($0) }
    return out
  }

  func wire(_ confirmation: Signed<Confirmation>, _ acceptances: [Signed<Acceptance>]) -> WireConfirm {
    var out = WireConfirm()
    out.confirmation = .init(confirmation.bytes)
    out.takerSignature = .init(confirmation.signature.bytes)
    out.legs = acceptances.map { wire($0) }
    return out
  }

  func wire(_ trade: TradeID, _ confirmation: Signed<Confirmation>) -> WireSettle {
    var out = WireSettle()
    out.trade = .init(trade.bytes)
    out.confirmation = .init(confirmation.bytes)
    out.takerSignature = .init(confirmation.signature.bytes)
    out.taker = .init(confirmation.signer.bytes)
    return out
  }
}
