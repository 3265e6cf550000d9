import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement
import Wire

/// An input is an encoded entry.
///
/// Entries, operations, terms, acceptances and confirmations have one encoding each: what is read and written again is
/// the same bytes. An order that is read keeps the rules of the market. Extension fields change
/// nothing about the rest: an entry reads as it would without them.
enum EntryCheck {
  private static let markets: [Genesis] = [FuzzMarket.genesis, FuzzMarket.extensible]

  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let entry: SignedEntry
    do {
      entry = try SignedEntry(
        bytes: input, signature: [UInt8](repeating: 0, count: Signature.byteCount),
        maximumBytes: FuzzMarket.genesis.limits.entryBytes)
    } catch {
      try require(!error.description.isEmpty, "an error has no text")
      return .refused
    }
    try require(encoded(entry) == input, "an entry is not written as it was read")
    var verdict = FuzzTarget.Verdict.refused
    for genesis in markets {
      let operations: [Operation]
      do {
        operations = try OperationCodec(genesis: genesis).operations(of: entry)
      } catch {
        try require(!error.description.isEmpty, "an error has no text")
        continue
      }
      try checkEncoding(of: operations, in: entry, genesis: genesis)
      for operation in operations { try check(operation, at: entry.time, genesis: genesis) }
      let checks = OperationCodec.signatureChecks(of: entry, operations: operations)
      try require(checks.first?.message == input, "the entry's own signature is not checked")
      verdict = .accepted
    }
    return verdict
  }

  private static func checkEncoding(of operations: [Operation], in entry: SignedEntry, genesis: Genesis)
    throws(BrokenProperty)
  {
    guard var payload = try? WirePayload(serializedBytes: Array(entry.payload)) else {
      throw BrokenProperty(description: "operations were read from a payload that does not decode")
    }
    try require(payload.encoded() == Array(entry.payload), "an extended payload has two encodings")
    for (operation, wire) in zip(operations, payload.operations) {
      if case .place(let body) = operation {
        let isRequired = wire.offer.hasRequiredExtension || wire.bid.hasRequiredExtension
        try require(body.hasUnknownTerms == isRequired, "a required field of an order is overlooked")
      }
      if case .propose(let terms) = operation { try check(terms) }
    }
    payload.operations = payload.operations.map { $0.kind == nil ? $0 : $0.withoutExtensions }
    let written = operations.flatMap { OperationCodec(genesis: genesis).encode($0) }
    try require(written == payload.encoded(), "extension fields change what the other fields say")
  }

  private static func encoded(_ entry: SignedEntry) -> [UInt8] {
    var wire = WireEntry()
    wire.author = .init(entry.author.bytes)
    wire.sequence = entry.sequence
    wire.previous = .init(entry.previous.bytes)
    wire.timeMs = entry.time.wire
    wire.payload = .init(entry.payload)
    return wire.encoded()
  }

  private static func check(_ operation: Operation, at time: Timestamp, genesis: Genesis) throws(BrokenProperty) {
    switch operation {
    case .place(let body), .amend(_, let body):
      do {
        try OrderRules.check(body, placedAt: time, genesis: genesis)
      } catch {
        throw BrokenProperty(description: "an order that breaks a rule was read: \(error)")
      }
    case .propose(let terms): try check(terms)
    case .accept(let terms, let acceptance):
      try check(terms)
      try check(acceptance)
    case .receipt(let acceptance): try check(acceptance)
    case .purchase(let legs): for leg in legs { try check(leg) }
    case .confirm(let confirmation, let acceptances):
      try check(confirmation)
      for acceptance in acceptances { try check(acceptance) }
    case .settle(_, let confirmation): try check(confirmation)
    default: break
    }
  }

  private static func check<Statement>(_ signed: Signed<Statement>) throws(BrokenProperty) {
    try require(signed.statement.encoded() == signed.bytes, "\(Statement.self) are not written as they were read")
  }
}
