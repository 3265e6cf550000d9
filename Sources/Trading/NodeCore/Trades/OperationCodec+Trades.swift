import Gossip
import Market
import NodeCrypto
import Settlement
import Wire

/// Reads and writes the operations of single trades.
extension OperationCodec {
  func read(
    _ propose: WirePropose, index: Int, of entry: SignedEntry
  ) throws(OperationError) -> Operation {
    let signed = try terms(Array(propose.terms), signature: Array(propose.takerSignature), index)
    guard signed.statement.leg == nil else {
      throw .field(index: index, name: "purchase", value: "given", allowed: "only in the legs of a purchase")
    }
    try checkTimes(of: signed.statement, index, of: entry)
    return .propose(signed)
  }

  func checkTaker(of terms: Terms, _ index: Int, of entry: SignedEntry) throws(OperationError) {
    guard terms.taker == entry.author else {
      throw .field(index: index, name: "taker", value: terms.taker.hex, allowed: "the entry's author")
    }
  }

  /// Checks that the entry's author is the taker of proposed terms, and that their times are allowed.
  func checkTimes(of terms: Terms, _ index: Int, of entry: SignedEntry) throws(OperationError) {
    try checkTaker(of: terms, index, of: entry)
    let latest = entry.time + genesis.limits.proposalMilliseconds
    guard terms.deadline >= entry.time, terms.deadline <= latest else {
      throw .field(
        index: index, name: "deadline_ms", value: "\(terms.deadline)",
        allowed: "\(entry.time) to \(latest)")
    }
    let decided = terms.leg?.confirmBy ?? terms.deadline
    guard terms.start >= decided else {
      throw .field(
        index: index, name: "start_ms", value: "\(terms.start)",
        allowed: "\(decided) or later, when the trade is decided")
    }
  }

  func read(_ accept: WireAccept, index: Int, of entry: SignedEntry) throws(OperationError) -> Operation {
    let signed = try terms(Array(accept.terms), signature: Array(accept.takerSignature), index)
    let decision = try acceptance(
      Array(accept.acceptance), signature: Array(accept.makerSignature), maker: entry.author, index)
    guard signed.statement.maker == entry.author else {
      throw .field(index: index, name: "maker", value: signed.statement.maker.hex, allowed: "the entry's author")
    }
    let trade: TradeID = Blake2b.hash(signed.bytes)
    let expected = Acceptance(trade: trade, time: entry.time, sequence: entry.sequence, previous: entry.previous)
    guard decision.statement == expected else {
      throw .field(
        index: index, name: "acceptance", value: "for another trade or place",
        allowed: "trade \(trade) at sequence \(entry.sequence), time \(entry.time)")
    }
    guard entry.time <= signed.statement.deadline else {
      throw .field(
        index: index, name: "time_ms", value: "\(entry.time)",
        allowed: "at most the deadline \(signed.statement.deadline)")
    }
    return .accept(signed, decision)
  }

  func terms(_ bytes: [UInt8], signature: [UInt8], _ index: Int) throws(OperationError) -> Signed<Terms> {
    let signature = try self.signature(signature, "taker_signature", index)
    let terms: Terms
    do {
      terms = try Terms(decoding: bytes, keepsExtensions: true)
    } catch {
      throw .trade(index: index, error)
    }
    guard genesis.allowsClass(named: terms.gpuClass) else {
      throw .field(
        index: index, name: "gpu_class", value: "\"\(terms.gpuClass)\"", allowed: "a class of the network")
    }
    guard terms.currency == genesis.currency else {
      throw .field(index: index, name: "currency", value: "\"\(terms.currency)\"", allowed: genesis.currency)
    }
    let latest = terms.deadline + genesis.limits.horizonMilliseconds
    guard terms.end <= latest else {
      throw .field(
        index: index, name: "end_ms", value: "\(terms.end)",
        allowed: "at most \(latest), the horizon after the deadline")
    }
    guard genesis.slot(at: terms.start) != nil, genesis.slot(at: terms.end) != nil else {
      throw .field(
        index: index, name: "start_ms, end_ms", value: "\(terms.start), \(terms.end)",
        allowed: "multiples of \(genesis.slotMilliseconds)")
    }
    return Signed(terms, signer: terms.taker, bytes: bytes, signature: signature)
  }

  func acceptance(
    _ bytes: [UInt8], signature: [UInt8], maker: NodeID, _ index: Int
  ) throws(OperationError) -> Signed<Acceptance> {
    let signature = try self.signature(signature, "maker_signature", index)
    let acceptance: Acceptance
    do { acceptance = try Acceptance(decoding: bytes) } catch { throw .trade(index: index, error) }
    return Signed(acceptance, signer: maker, bytes: bytes, signature: signature)
  }

  func read(_ reject: WireReject, index: Int) throws(OperationError) -> Operation {
    guard let reason = RejectReason(rawValue: UInt8(clamping: reject.reason.rawValue)) else {
      throw .field(index: index, name: "reason", value: "\(reject.reason.rawValue)", allowed: "1 to 5")
    }
    guard let left = Int32(exactly: reject.gpusLeft) else {
      throw .field(index: index, name: "gpus_left", value: "\(reject.gpusLeft)", allowed: "0 to \(Int32.max)")
    }
    return .reject(try identifier(reject.trade, "trade", index), reason, gpusLeft: left)
  }

  func acceptance(_ receipt: WireReceipt, _ index: Int) throws(OperationError) -> Signed<Acceptance> {
    let maker: NodeID = try identifier(receipt.maker, "maker", index)
    return try acceptance(Array(receipt.acceptance), signature: Array(receipt.makerSignature), maker: maker, index)
  }

  // MARK: Writing

  func wire(_ signed: Signed<Terms>) -> WirePropose {
    var out = WirePropose()
    out.terms = .init(signed.bytes)
    out.takerSignature = .init(signed.signature.bytes)
    return out
  }

  func wire(_ signed: Signed<Terms>, _ decision: Signed<Acceptance>) -> WireAccept {
    var out = WireAccept()
    out.terms = .init(signed.bytes)
    out.takerSignature = .init(signed.signature.bytes)
    out.acceptance = .init(decision.bytes)
    out.makerSignature = .init(decision.signature.bytes)
    return out
  }

  func wire(_ decision: Signed<Acceptance>) -> WireReceipt {
    var out = WireReceipt()
    out.acceptance = .init(decision.bytes)
    out.makerSignature = .init(decision.signature.bytes)
    out.maker = .init(decision.signer.bytes)
    return out
  }
}
