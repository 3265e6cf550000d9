import Market
import NodeCrypto

/// Collects the operations of the next own entry as they are decided.
struct EntryBuilder {
  /// More than the largest operation but those with legs: an amend to a bid with all requirements.
  static let largestOperationBytes = 1500
  /// More than the largest settle.
  static let largestSettleBytes = 2300
  /// More than the largest cutout.
  static let largestCutoutBytes = 500
  /// More than an entry's header.
  static let headerBytes = 256

  let author: NodeID
  let time: Timestamp
  let sequence: UInt64
  let previous: EntryID
  let maximumOperations: Int
  let maximumBytes: Int

  private(set) var payload: [UInt8] = []
  private(set) var operations: [Operation] = []
  var counterparties: [NodeID] = []
  var replies: [(id: CommandID, order: OrderID)] = []
  /// The trades that its operations change.
  private(set) var trades: [TradeID] = []

  var count: Int { operations.count }

  /// Whether there is room for any operation but those with legs.
  var hasRoom: Bool { hasRoom(for: Self.largestOperationBytes) }

  /// Whether there is room for an operation of so many bytes.
  func hasRoom(for bytes: Int) -> Bool {
    count < maximumOperations && payload.count + bytes + Self.headerBytes <= maximumBytes
  }

  /// Whether there is room for an offer with so many cutouts.
  func hasRoom(forCutouts cutouts: Int) -> Bool {
    count + cutouts < maximumOperations && hasRoom(for: Self.largestOperationBytes + cutouts * Self.largestCutoutBytes)
  }

  /// The position of the next operation.
  var position: OperationPosition {
    OperationPosition(author: author, time: time, sequence: sequence, index: UInt32(count))
  }

  mutating func append(_ operation: Operation, _ encoded: [UInt8]) {
    precondition(payload.count + encoded.count + Self.headerBytes <= maximumBytes, "an entry over its bound")
    payload += encoded
    operations.append(operation)
  }

  mutating func note(_ changes: [Change]) {
    for case .trade(let id) in changes { trades.append(id) }
  }

  mutating func address(_ counterparty: NodeID) {
    if !counterparties.contains(counterparty) { counterparties.append(counterparty) }
  }
}

/// An operation that a part has decided on.
struct Decision {
  let operation: Operation
  /// The nodes that get its entry first.
  let counterparties: [NodeID]
}
