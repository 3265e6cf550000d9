import NodeAPI
import NodeClient

/// A lease and its extensions are one machine to their renter.
extension NodeAPIClient {
  /// The lease that has a lease's machine now, or had it last.
  func leaseWithMachine(of id: String) async throws(NodeClientError) -> LeaseDocument {
    var lease = try await call(API.lease, id)
    while let next = lease.successorWithMachine { lease = try await call(API.lease, next) }
    return lease
  }

  /// The leases that follow one, in their order.
  func extensions(of lease: LeaseDocument) async throws(NodeClientError) -> [LeaseDocument] {
    var following: [LeaseDocument] = []
    while let next = (following.last ?? lease).extendedBy { following.append(try await call(API.lease, next)) }
    return following
  }

  func endingPlan(for lease: LeaseDocument) async throws(NodeClientError) -> EndingPlan {
    if let plan = try await ifSupported(API.planEnding, lease.id) { return plan }
    var plan = EndingPlan(costMicros: lease.totalMicros, reason: .unknown)
    plan.warnings = ["Your node runs an earlier version, so this may cost the full price. Restart it to get a plan."]
    return plan
  }

  /// Nil if the node is of an earlier version that lacks the route.
  func ifSupported<Answer: Decodable>(_ route: APIRoute<NoBody, Answer>, _ id: String? = nil)
    async throws(NodeClientError) -> Answer?
  {
    do {
      return try await call(route, id)
    } catch {
      guard case .problem(let problem) = error, [404, 405].contains(problem.status) else { throw error }
      return nil
    }
  }
}
