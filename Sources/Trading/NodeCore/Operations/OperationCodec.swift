import Gossip
import Market
import NodeCrypto
import Settlement
import Wire

/// Why an entry's operations are invalid. It depends only on the entry and the genesis, so all nodes agree.
public enum OperationError: Error, Equatable, CustomStringConvertible {
  /// The payload is not a canonical encoding.
  case malformed(WireError)
  /// More operations than the genesis allows.
  case tooMany(count: Int, maximum: Int)
  /// An operation of an unknown kind, or a field with a value that is not allowed.
  case invalidValue(index: Int, InvalidValue)
  /// An order that breaks a rule.
  case order(index: Int, OrderError)
  /// Invalid terms, an invalid acceptance or confirmation.
  case trade(index: Int, TermsError)

  public var description: String {
    switch self {
    case .malformed(let error): "payload: \(error)"
    case .tooMany(let count, let maximum): "\(count) operations in one entry; allowed: at most \(maximum)"
    case .invalidValue(let index, let value): "operation \(index): \(value)"
    case .order(let index, let error): "operation \(index): \(error)"
    case .trade(let index, let error): "operation \(index): \(error)"
    }
  }

  static func field(index: Int, name: String, value: String, allowed: String) -> Self {
    .invalidValue(index: index, InvalidValue(name, value: value, allowed: allowed))
  }
}

/// Reads and writes the operations of entries.
public struct OperationCodec: Sendable {
  /// The market.
  public let genesis: Genesis

  public init(genesis: Genesis) { self.genesis = genesis }

  /// The operations of an entry. O(bytes).
  public func operations(of entry: SignedEntry) throws(OperationError) -> [Operation] {
    guard !entry.payload.isEmpty else { return [] }
    return try entry.payload.withBytes { (payload) throws(OperationError) in
      let count = Self.count(payload)
      guard let count else { throw Self.fault(in: entry) }
      guard (1...genesis.limits.operationsPerEntry).contains(count) else {
        throw .tooMany(count: count, maximum: genesis.limits.operationsPerEntry)
      }
      var out: [Operation] = []
      out.reserveCapacity(count)
      var reader = CanonicalReader(payload)
      while let bytes = reader.message(1) { out.append(try read(bytes, index: out.count, of: count, in: entry)) }
      return out
    }
  }

  /// The number of operations in a payload; nil if it is malformed.
  private static func count(_ payload: UnsafeRawBufferPointer) -> Int? {
    var reader = CanonicalReader(payload)
    var count = 0
    while reader.message(1) != nil { count += 1 }
    return reader.isComplete ? count : nil
  }

  /// Why the bytes of an entry's payload, or of an operation in it, are not canonical.
  private static func fault(in entry: SignedEntry) -> OperationError {
    do {
      _ = try WirePayload.decodeCanonical(Array(entry.payload))
    } catch {
      return .malformed(error)
    }
    return .malformed(.notCanonical(message: WirePayload.protoMessageName, byteCount: entry.payload.count))
  }

  private func read(
    _ bytes: UnsafeRawBufferPointer, index: Int, of count: Int, in entry: SignedEntry
  ) throws(OperationError) -> Operation {
    if let offer = CanonicalReader.only(1, of: bytes), let fields = OfferFields(canonical: offer) {
      return .place(.offer(try self.offer(fields, Attributes(), index: index, at: entry.time)))
    }
    if let bid = CanonicalReader.only(2, of: bytes), let (fields, classes) = BidFields.read(canonical: bid) {
      return .place(.bid(try self.bid(fields, classes, Requirements(), index: index, at: entry.time)))
    }
    guard let operation = try? decode(Array(bytes)) else { throw Self.fault(in: entry) }
    if let name = Self.solitary(operation), count > 1 {
      throw .field(
        index: index, name: "kind", value: "\(name) among \(count) operations", allowed: "\(name) alone in its entry")
    }
    return try read(operation, index: index, of: entry)
  }

  private func decode(_ bytes: [UInt8]) throws(WireError) -> WireOperation {
    try WireOperation.decodeExtensible(genesis.dialect?.reading(bytes) ?? bytes)
  }

  private func read(
    _ wire: WireOperation, index: Int, of entry: SignedEntry
  ) throws(OperationError) -> Operation {
    switch wire.kind {
    case .offer(let offer): return .place(.offer(try read(offer, index: index, at: entry.time)))
    case .bid(let bid): return .place(.bid(try read(bid, index: index, at: entry.time)))
    case .cancel(let cancel): return .cancel(try identifier(cancel.order, "order", index))
    case .amend(let amend): return try read(amend, index: index, at: entry.time)
    case .propose(let propose): return try read(propose, index: index, of: entry)
    case .accept(let accept): return try read(accept, index: index, of: entry)
    case .reject(let reject): return try read(reject, index: index)
    case .receipt(let receipt): return .receipt(try acceptance(receipt, index))
    case .release(let release):
      return .release(try identifier(release.trade, "trade", index), isClosure: release.closure)
    case .checkpoint(let part): return try read(part, index: index, of: entry)
    case .purchase(let purchase): return try read(purchase, index: index, of: entry)
    case .confirm(let confirm): return try read(confirm, index: index, of: entry)
    case .withdraw(let withdraw): return try read(withdraw, index: index)
    case .settle(let settle): return try read(settle, index: index)
    case .free(let free): return try read(free, index: index)
    case .rotate(let rotate): return try read(rotate, index: index, of: entry)
    case nil:
      guard let field = wire.extensionFields?.first else {
        throw .field(index: index, name: "kind", value: "unknown", allowed: "a kind of this protocol version")
      }
      return .unknown(field)
    }
  }

  func identifier<Tag>(
    _ bytes: some Collection<UInt8>, _ name: String, _ index: Int
  ) throws(OperationError) -> Identifier<Tag> {
    guard let value = Identifier<Tag>(bytes: bytes) else {
      throw .field(index: index, name: name, value: "\(bytes.count) bytes", allowed: "32 bytes")
    }
    return value
  }

  func signature(_ bytes: some Collection<UInt8>, _ name: String, _ index: Int) throws(OperationError) -> Signature {
    guard let value = Signature(bytes: Array(bytes)) else {
      throw .field(index: index, name: name, value: "\(bytes.count) bytes", allowed: "64 bytes")
    }
    return value
  }
}
