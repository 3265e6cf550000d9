import NodeAPI
import NodeClient
import NodeCrypto

/// Asks a node for a plan until it names the cheapest provider.
struct PlanSearch: Sendable {
  /// One GPU for an hour. Played providers are connected to no relay, so a plan that needs a shell would skip them all.
  static var request: PurchaseRequest {
    var request = PurchaseRequest(
      machines: [MachineRequest(gpuClasses: [Laboratory.classes[0]], gpus: 1)], durationMs: Milliseconds.hour)
    request.byHand = true
    return request
  }
  private static let pause = Duration.milliseconds(100)

  /// When the right plan came, or the search was given up.
  let end: ContinuousClock.Instant
  /// Whether the right plan came.
  let isFound: Bool
  /// The plans that named another provider. Each would have been a bad purchase.
  let wrongPlans: Int

  /// Refusals and answers without a plan are not wrong: the node may not have caught up yet.
  init(asking client: NodeClient, for cheapest: NodeID, limitSeconds: Int) async throws {
    let deadline = ContinuousClock.now + .seconds(limitSeconds)
    var planned: NodeID?
    var wrongPlans = 0
    while ContinuousClock.now < deadline {
      planned = try? await client.call(API.planPurchase, body: Self.request).plans.first?.terms.provider
      if planned == cheapest { break }
      if planned != nil { wrongPlans += 1 }
      try await Task.sleep(for: Self.pause)
    }
    end = .now
    isFound = planned == cheapest
    self.wrongPlans = wrongPlans
  }

  /// A row that is 1 if the node's first plan was the right one, and 0 otherwise.
  func row(_ name: String) -> Row {
    Row(name, isFound && wrongPlans == 0 ? 1 : 0, "right", floor: 1, goal: .atLeast(1))
  }
}
