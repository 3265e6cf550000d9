import Market
import NodeCrypto

/// Where an operation stands: in whose feed, in which entry, and where in that.
public struct OperationPosition: Hashable, Sendable {
  /// The entry's author.
  public let author: NodeID
  /// The entry's time.
  public let time: Timestamp
  /// The entry's sequence.
  public let sequence: UInt64
  /// The operation's index in the entry, from 0.
  public let index: UInt32

  package init(author: NodeID, time: Timestamp, sequence: UInt64, index: UInt32) {
    self.author = author
    self.time = time
    self.sequence = sequence
    self.index = index
  }

  /// The priority of an order that this operation places.
  var priority: OrderPriority { OrderPriority(time: time, owner: author, sequence: sequence, index: index) }

  /// The id of an order that this operation places: BLAKE2b-256 of `"p2pnode/order/v1" 0x00 ‖ network id ‖ author ‖
  /// sequence (8 bytes, big-endian) ‖ index (4 bytes, big-endian)`. So the id is known before the entry is signed.
  public func orderID(network: NetworkID) -> OrderID {
    // Called for every order of every node, so the bytes are put together on the stack.
    let prefix: StaticString = "p2pnode/order/v1\0"
    let length = prefix.utf8CodeUnitCount + 2 * NodeID.byteCount + 12
    return withUnsafeTemporaryAllocation(byteCount: length, alignment: 1) { bytes in
      var end = 0
      func append(_ piece: UnsafeRawBufferPointer) {
        bytes[end..<end + piece.count].copyBytes(from: piece)
        end += piece.count
      }
      append(UnsafeRawBufferPointer(start: prefix.utf8Start, count: prefix.utf8CodeUnitCount))
      network.withBytes(append)
      author.withBytes(append)
      withUnsafeBytes(of: sequence.bigEndian, append)
      withUnsafeBytes(of: index.bigEndian, append)
      return Blake2b.hash(UnsafeRawBufferPointer(bytes))
    }
  }
}

/// Where an operation stands in a known author's feed.
public struct FeedPosition: Hashable, Comparable, Sendable {
  /// The entry's sequence.
  public let sequence: UInt64
  /// The operation's index in the entry, from 0.
  public let index: UInt32

  /// The operation at `index` of the entry at `sequence`.
  public init(sequence: UInt64, index: UInt32) {
    self.sequence = sequence
    self.index = index
  }

  /// Orders positions as they stand in the feed.
  public static func < (left: Self, right: Self) -> Bool {
    left.sequence == right.sequence ? left.index < right.index : left.sequence < right.sequence
  }
}
