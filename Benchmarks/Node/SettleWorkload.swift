import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Store

/// From the request for a bid, sent to one node's API, until the receipt is durable on both: over loopback, one
/// trade at a time on an idle network.
struct SettleWorkload {
  private let trades: Int

  /// A workload of so many trades.
  init(_ scale: Scale) { trades = scale.settledTrades }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let provider = try laboratory.subject("provider")
    let renter = try laboratory.subject("renter")
    try await renter.start(peers: [try await provider.start()])
    var offer = OrderRequest(side: .offer, gpuClasses: [Laboratory.classes[0]], gpus: 64, priceMicros: 2_000_000)
    offer.durationMs = 600 * 3_600_000
    _ = try await provider.client.place(offer)
    try await renter.wait("the renter sees the offer") { status in status.orders == 1 ? () : nil }
    let bare = try BareSettlement(file: laboratory.path("bare"), network: laboratory.genesis.networkID)
    let watch = try FeedWatch(of: provider.identity.nodeID, in: renter, laboratory.genesis)
    let copies = try FeedWatch(of: renter.identity.nodeID, in: provider, laboratory.genesis)
    let ownEntry = try OwnEntrySignal(of: renter.identity.nodeID)
    var spans: [Double] = []
    var floors: [Double] = []
    laboratory.tell("\(trades) trades, one at a time")
    let connection = try OrderConnection(to: renter)
    for number in 1...trades {
      let request = try OrderConnection.request(placing: Self.bid, key: "bid-\(number)")
      floors.append(try bare.run() * 1000)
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
      } while try !watch.hasNew({ if case .accept = $0 { true } else { false } })
      spans.append((end - start).seconds * 1000)
      try connection.readAnswer()
      // The network is idle again once the taker's copy has come as well.
      try await provider.poll("it stores the receipt", seconds: 30, every: .milliseconds(1)) {
        try copies.hasNew { if case .receipt = $0 { true } else { false } } ? () : nil
      }
    }
    spans.sort()
    floors.sort()
    func row(_ name: String, _ part: Int, _ goal: Double) -> Row {
      let (place, floor) = (spans.count * part / 100, floors[floors.count / 2])
      return Row("settle/\(name)", spans[place], "ms", floor: floor, goal: .atMost(goal))
    }
    return [row("p50", 50, 1.3), row("p99", 99, 3)]
  }

  private static var bid: OrderRequest {
    var bid = OrderRequest(side: .bid, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: 2_000_000)
    bid.durationMs = 3_600_000
    bid.withinMs = 590 * 3_600_000
    return bid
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
