import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Store

/// Makes one trade at a time, and tells when its receipt was durable on both nodes.
final class TimedBuyer {
  private let provider: Subject
  private let acceptances: FeedWatch
  private let copies: FeedWatch
  private let ownEntry: OwnEntrySignal
  private let connection: OrderConnection
  private var bids: Int = 0

  init(_ renter: Subject, from provider: Subject, in laboratory: Laboratory) throws {
    self.provider = provider
    acceptances = try FeedWatch(of: provider.identity.nodeID, in: renter, laboratory.genesis)
    copies = try FeedWatch(of: renter.identity.nodeID, in: provider, laboratory.genesis)
    ownEntry = try OwnEntrySignal(of: renter.identity.nodeID)
    connection = try OrderConnection(to: renter)
  }

  /// - Returns: the time from the request until the receipt.
  func buy(_ bid: OrderRequest) throws -> ClosedRange<ContinuousClock.Instant> {
    bids += 1
    let request = try OrderConnection.request(placing: bid, key: "bid-\(bids)")
    var sequence = try ownEntry.sequence() + 1
    let start = ContinuousClock.now
    var end = start
    try connection.send(request)
    // The maker's entry carries the whole receipt, and is durable there before it leaves. The taker stores it
    // together with the entry after its bid, unless a tick comes between the two.
    repeat {
      sequence += 1
      try ownEntry.wait(for: sequence)
      end = .now
    } while try !acceptances.hasNew({ if case .accept = $0 { true } else { false } })
    return start...end
  }

  /// The network is idle again once the taker's copy of the receipt has come as well.
  func waitUntilIdle() async throws {
    try connection.readAnswer()
    try await provider.poll("it stores the receipt", seconds: 30, every: .milliseconds(1)) {
      try copies.hasNew { if case .receipt = $0 { true } else { false } } ? () : nil
    }
  }
}

/// Looks for operations of one node in the store of another, where they are durable.
private final class FeedWatch {
  private let author: NodeID
  private let codec: OperationCodec
  private let reader: StoreReader
  private var sequence: UInt64 = 0

  init(of author: NodeID, in subject: Subject, _ genesis: Genesis) throws {
    self.author = author
    codec = OperationCodec(genesis: genesis)
    reader = try StoreReader(path: subject.storeFile)
  }

  /// Whether an entry that was not seen before has an operation that is `wanted`.
  func hasNew(_ wanted: (Operation) -> Bool) throws -> Bool {
    for entry in try reader.entries(of: author, after: sequence) {
      sequence = entry.sequence
      if try codec.operations(of: entry).contains(where: wanted) { return true }
    }
    return false
  }
}
