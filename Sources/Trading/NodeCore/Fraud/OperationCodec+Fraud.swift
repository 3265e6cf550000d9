import Gossip
import Market
import NodeCrypto
import Settlement

/// Checks proofs of fraud. ``FraudProof`` has checked their shape before.
extension OperationCodec {
  /// Whether the operations in a proof are a fraud of its kind. The signatures are checked apart: see
  /// ``signatureChecks(of:)``.
  ///
  /// - Complexity: O(bytes); of an overfill that of applying the operations of all its entries to an empty market.
  public func shows(_ proof: FraudProof) -> Bool {
    switch proof.kind {
    case .fork, .backdated: true
    case .phantomAccept, .phantomConfirm: showsPhantom(proof)
    case .overfill: showsOverfill(proof)
    case .falseCheckpoint: showsFalseCheckpoint(proof)
    }
  }

  /// What a proof with valid signatures is worth.
  public func verdict(on proof: FraudProof) -> ProofVerdict {
    if shows(proof) { return .valid }
    let mayNeedLaterVersion = proof.entries.contains { entry in
      (try? operations(of: entry))?.contains(where: \.needsLaterVersion) == true
    }
    return mayNeedLaterVersion ? .unknown : .invalid
  }

  /// The signatures that have to be valid. A signed entry contains the id of the entry before it, which therefore needs
  /// no check.
  public static func signatureChecks(of proof: FraudProof) -> [SignatureCheck] {
    var checks = proof.witnesses.map {
      SignatureCheck(node: $0.author, message: $0.bytes, signature: $0.signature, domain: .entry)
    }
    if let statement = proof.statement {
      checks.append(
        SignatureCheck(
          node: proof.author, message: statement.bytes, signature: statement.signature,
          domain: proof.kind == .phantomAccept ? .acceptance : .confirmation))
    }
    return checks
  }

  private func showsPhantom(_ proof: FraudProof) -> Bool {
    guard let statement = proof.statement else { return false }
    let sequence =
      proof.kind == .phantomAccept
      ? (try? Acceptance(decoding: statement.bytes))?.sequence
      : (try? Confirmation(decoding: statement.bytes, network: genesis.networkID))?.sequence
    guard sequence == proof.sequence else { return false }
    // No node takes an invalid entry, so it contains no statement.
    guard let operations = try? operations(of: proof.entries[0]) else { return true }
    return !Self.has(statement.bytes, operations)
  }

  /// Whether one of the operations is an accept or a confirm with exactly this statement.
  static func has(_ statement: [UInt8], _ operations: [Operation]) -> Bool {
    operations.contains { operation in
      switch operation {
      case .accept(_, let decision): decision.bytes == statement
      case .confirm(let confirmation, _): confirmation.bytes == statement
      default: false
      }
    }
  }

  private func showsOverfill(_ proof: FraudProof) -> Bool {
    var exchange = Exchange(genesis: genesis, own: proof.author, seed: 0)
    exchange.isExcerpt = true
    exchange.jump(proof.author)
    var changes: [Change] = []
    for entry in proof.entries {
      changes = []
      guard let operations = try? operations(of: entry) else { return false }
      exchange.apply(entry, operations: operations, into: &changes)
    }
    return changes.contains { if case .overfilled = $0 { true } else { false } }
  }

  /// What an accept of a single trade takes of the maker's order is never put back. A later checkpoint has to say that
  /// at least as much is taken of the order, whatever its author wrote in between.
  private func showsFalseCheckpoint(_ proof: FraudProof) -> Bool {
    guard let stated = stated(by: proof.entries.filter { $0.sequence >= proof.sequence }) else { return false }
    var excess: [OrderID: Taken] = [:]
    var leases: [(order: OrderID, slots: SlotRange?)] = []
    var trades: Set<TradeID> = []
    for entry in proof.entries where entry.sequence < proof.sequence {
      guard let operations = try? operations(of: entry) else { return false }
      for case .accept(let signed, let decision) in operations {
        let (terms, order) = (signed.statement, signed.statement.makerOrder)
        guard terms.leg == nil, let live = stated[order], live.isSide(of: terms), !live.hasUnknownTerms,
          let slots = genesis.slots(of: terms), trades.insert(decision.statement.trade).inserted
        else { continue }
        let lease = live.side == .bid ? nil : slots
        excess[order, default: live.taken.negated(isBid: live.side == .bid)].add(Int64(terms.gpus), in: lease)
        leases.append((order, lease))
      }
    }
    return leases.contains { excess[$0.order]?.maximum(in: $0.slots) ?? 0 > 0 }
  }

  /// The live orders that a checkpoint restates; nil unless the entries are all parts of one that this version understands.
  private func stated(by parts: [SignedEntry]) -> LiveOrders? {
    guard let first = parts.first, let last = parts.last else { return nil }
    var exchange = Exchange(genesis: genesis, own: first.author, seed: 0)
    exchange.jump(first.author)
    var changes: [Change] = []
    for entry in parts {
      guard case .checkpoint(let part)? = (try? operations(of: entry))?.first, part.first == first.sequence,
        (part.totals != nil) == (entry.sequence == first.sequence), part.isLast == (entry.sequence == last.sequence)
      else { return nil }
      let position = OperationPosition(author: entry.author, time: entry.time, sequence: entry.sequence, index: 0)
      exchange.apply(.checkpoint(part), at: position, into: &changes)
    }
    guard let state = exchange.authors[first.author]?.state, !state.isOpaque else { return nil }
    return state.orders.live
  }
}

extension LiveOrder {
  /// Whether it is on the side of the maker's order in these terms.
  func isSide(of terms: Terms) -> Bool { (side == .offer) == (terms.makerOrder == terms.offer) }
}

extension Taken {
  /// The opposite: puts back what this takes.
  func negated(isBid: Bool) -> Taken {
    var out = Taken()
    forEachRun(isBid: isBid) { gpus, slots in out.add(0 &- gpus, in: slots) }
    return out
  }
}
