import Foundation
import Market
import NodeAPI
import NodeCrypto

/// A provider with a ``StandInWorker``, and its only renter.
final class RentalPair {
  /// The processor time that one operation costs each node.
  struct Cost {
    let providerMilliseconds: Double
    let renterMilliseconds: Double
  }

  private static let hour: TimeSpan = 3_600_000

  let worker: StandInWorker
  let provider: Subject
  let renter: Subject
  /// The hours of all leases that do not run begin here.
  private let tomorrowMs = Timestamp(Date()) + 24 * RentalPair.hour
  private var soldCount = 0
  private var runningLeases: [TradeID] = []

  /// Starts the worker and both nodes.
  init(name: String, in laboratory: Laboratory) async throws {
    let socket = laboratory.path("worker\(name).sock")
    worker = try await StandInWorker(path: socket, gpus: Int(CheapOrders.offer.gpus))
    provider = try laboratory.subject("provider\(name)")
    renter = try laboratory.subject("renter\(name)")
    try provider.configure("worker: \(socket)")
    try await renter.start(peers: [try await provider.start()])
  }

  // MARK: Preparing

  /// Makes leases of both kinds that a node keeps: half have ended, and half are still to come.
  func makeHistory(leases count: Int) async throws {
    try await endLeases(bookLeases(count / 2))
    _ = try await provider.client.place(startingTomorrow(CheapOrders.offer))
    try await buy(startingTomorrow(CheapOrders.bid), times: count - count / 2)
  }

  /// Buys the pair's first leases, which begin tomorrow, and returns their ids.
  func bookLeases(_ count: Int) async throws -> [TradeID] {
    let offer = try await provider.client.place(startingTomorrow(CheapOrders.offer))
    try await buy(startingTomorrow(CheapOrders.bid), times: count)
    // Otherwise each lease that ends would leave an offer behind.
    _ = try await provider.client.call(API.cancelOrder, offer.id)
    return try await renter.client.leases().map(\.id)
  }

  /// Ends leases, and waits until both nodes have signed that.
  func endLeases(_ ids: [TradeID]) async throws {
    for id in ids { _ = try await renter.client.call(API.endLease, id, body: LeaseNote(note: nil)) }
    for id in ids {
      try await provider.poll("both nodes sign an end", every: .milliseconds(50)) {
        try await provider.client.call(API.lease, id).isAgreed == true ? () : nil
      }
    }
  }

  /// Buys leases that begin at once.
  func buyRunningLeases(_ count: Int) async throws {
    var offer = CheapOrders.offer
    offer.durationMs = 2 * Self.hour
    _ = try await provider.client.place(offer)
    var bid = CheapOrders.bid
    bid.withinMs = 2 * Self.hour
    try await buy(bid, times: count)
    runningLeases = try await renter.poll("it lists the new leases", every: .milliseconds(50)) {
      let running = try await renter.client.leases().filter { $0.endMs < tomorrowMs }
      return running.count == count ? running.map(\.id) : nil
    }
  }

  /// Returns when each running lease has been checked and metered.
  func waitForFirstReadings() async throws {
    for id in runningLeases { try await provider.waitForAgreedReading(of: id.hex) }
  }

  private func startingTomorrow(_ order: OrderRequest) -> OrderRequest {
    var order = order
    order.startMs = tomorrowMs
    order.endMs = order.withinMs.map { tomorrowMs + $0 }
    order.withinMs = nil
    return order
  }

  private func buy(_ bid: OrderRequest, times count: Int) async throws {
    try await renter.place(bid, times: count)
    soldCount += count
    try await waitForTrades()
    try await Subject.waitUntilIdle([provider, renter])
  }

  private func waitForTrades() async throws {
    try await renter.wait("all bids are settled", every: .milliseconds(50)) { status in
      status.trades == soldCount && status.undecided == 0 ? () : nil
    }
  }

  // MARK: Measuring

  /// The cost of a reading that both nodes sign, including a share of all that they do in between.
  func takeReadings(seconds: Int) async throws -> Cost {
    let before = try await meteredSeconds()
    let cost = try await cost(ofOperations: seconds * runningLeases.count) {
      try await Task.sleep(for: .seconds(seconds))
    }
    try await renter.poll("the meters run", seconds: 30, every: .milliseconds(100)) {
      try await meteredSeconds() > before ? () : nil
    }
    return cost
  }

  private func meteredSeconds() async throws -> Int64 {
    var total: Int64 = 0
    for id in runningLeases { total += try await renter.client.call(API.lease, id).reading?.gpuSeconds ?? 0 }
    return total
  }

  private func cost(ofOperations count: Int, _ work: () async throws -> Void) async throws -> Cost {
    func processorSeconds() throws -> [Double] {
      try [provider, renter].map { try ProcessUse($0.identifier).processorSeconds }
    }
    let before = try processorSeconds()
    try await work()
    let milliseconds = zip(try processorSeconds(), before).map { ($0 - $1) * 1000 / Double(count) }
    return Cost(providerMilliseconds: milliseconds[0], renterMilliseconds: milliseconds[1])
  }
}
