import Foundation
import Market
import NodeAPI
import NodeClient
import Synchronization

/// Carries out a plan. Each node places its orders one after the other, and all nodes do so at the same time.
final class Replay: Sendable {
  private let plan: ReplayPlan
  private let fleet: Fleet
  private let bidders: [TestnetNode]
  private let offers = Atomic<Int>(0)
  private let bids = Atomic<Int>(0)

  /// How long to wait for a node that does not answer before giving up its order, in seconds.
  static let timeoutSeconds: Int64 = 60
  /// How long to wait for a provider's trial lease, which checks every stand-in GPU and is slow in a debug build.
  private static let trialSeconds: Int64 = 600

  /// A replay of `plan` on the nodes of `fleet`, which must be started.
  init(plan: ReplayPlan, fleet: Fleet, bidders: [TestnetNode]) {
    self.plan = plan
    self.fleet = fleet
    self.bidders = bidders
  }

  /// How many offers were placed so far.
  var offersPlaced: Int { offers.load(ordering: .relaxed) }
  /// How many bids were placed so far.
  var bidsPlaced: Int { bids.load(ordering: .relaxed) }

  /// Gives each provider its standing offers.
  ///
  /// - Parameter forward: nil in a replay, which sells the coming hours only.
  func placeOffers(forward: ForwardMarket?) async throws {
    try await deal(ReplayPlan.deal(plan.offers, to: fleet.providers.count), to: fleet.providers) { node, offers in
      guard node.isHonest else { return }
      var policy = StandingRequest()
      policy.offers = offers.flatMap { forward?.standingOffers(of: $0, provider: node.number) ?? [$0.standing] }
      policy.powerPrice = "0.30; 22:00-06:00 0.18"
      try await Self.insist(on: "standing offers", at: node, seconds: Self.trialSeconds) {
        () async throws(NodeClientError) in
        // The node may not have met its worker yet.
        guard let trouble = try await node.client.call(API.changeStanding, body: policy).troubles.first else { return }
        // Waiting does not help once the trial has failed.
        let status = trouble.contains("trial lease failed") ? 409 : 503
        throw .problem(
          ProblemDocument(type: "urn:p2pnode:testnet", title: "Not on sale", status: status, detail: trouble))
      }
      self.offers.add(offers.count, ordering: .relaxed)
    }
  }

  /// Places the bids at their times.
  func placeBids() async throws {
    let start = ContinuousClock.now
    try await deal(plan.bids, to: bidders) { node, bid in
      try await Task.sleep(until: start + .milliseconds(bid.offsetMilliseconds))
      let now = Timestamp(Date())
      try await Self.insist(on: "bid of \(bid.gpus) \(bid.gpuClass)", at: node) { () async throws(NodeClientError) in
        _ = try await node.client.place(bid.request(now: now))
      }
      self.bids.add(1, ordering: .relaxed)
    }
  }

  private func deal<Item: Sendable>(
    _ items: [Item], to nodes: [TestnetNode], _ body: @escaping @Sendable (TestnetNode, Item) async throws -> Void
  ) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (node, items) in zip(nodes, ReplayPlan.deal(items, to: nodes.count)) {
        group.addTask { for item in items { try await body(node, item) } }
      }
      try await group.waitForAll()
    }
  }

  /// Makes a request. A node that does not answer may have been killed on purpose and may be started again, so the
  /// request waits for it. An order whose answer was lost may then be in the book twice.
  private static func insist(
    on what: String, at node: TestnetNode, seconds: Int64 = timeoutSeconds,
    _ request: () async throws(NodeClientError) -> Void
  ) async throws {
    let deadline = ContinuousClock.now + .seconds(seconds)
    while true {
      do {
        return try await request()
      } catch {
        guard mayPass(error), ContinuousClock.now < deadline else {
          try Task.checkCancellation()
          throw TestnetError.refused(node: node.number, order: what, reason: error)
        }
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  private static func mayPass(_ error: NodeClientError) -> Bool {
    switch error {
    case .noNode, .connectionLost, .timeout: true
    case .problem(let problem): problem.status == 503
    case .noDataDirectory, .socket, .notPermitted, .cancelled, .noStream, .unexpectedAnswer: false
    }
  }
}
