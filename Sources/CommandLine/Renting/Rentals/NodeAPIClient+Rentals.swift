import CommandSupport
import NodeAPI
import NodeClient

/// A running node can be older than this program, and know only leases. Each of them then counts as a rental of its own.
extension NodeAPIClient {
  /// The rental that has a lease with this name.
  package func rental(named name: String) async throws(NodeClientError) -> RentalDocument {
    if let rental = try await ifSupported(API.rental, LeaseDocument.digits(of: name)) { return rental }
    return singleRental(of: try await leaseWithMachine(of: name))
  }

  package func rentals() async throws(NodeClientError) -> [RentalDocument] {
    if let rentals = try await ifSupported(API.rentals) { return rentals }
    return try await leases().map(singleRental)
  }

  /// The lease that a login under a name reaches.
  package func leaseWithMachine(of name: String) async throws(NodeClientError) -> LeaseDocument {
    let digits = LeaseDocument.digits(of: name)
    if let lease = try await ifSupported(API.rentalLogin, digits) { return lease }
    var lease = try await call(API.lease, digits)
    while lease.isOver, lease.fetchEndMs == nil, let next = lease.extendedBy { lease = try await call(API.lease, next) }
    return lease
  }

  /// The first lease that a command under a name affects. If the rental is over, the node refuses what follows.
  package func openLease(named name: String, in rental: RentalDocument) async throws(NodeClientError) -> LeaseDocument {
    let id = rental.openLeases(named: name).first ?? rental.leases(from: name).first ?? rental.current.id
    guard id != rental.current.id else { return rental.current }
    return try await call(API.lease, id)
  }

  package func endingPlan(for lease: LeaseDocument) async throws(NodeClientError) -> EndingPlan {
    if let plan = try await ifSupported(API.planRentalEnding, lease.id) { return plan }
    if let plan = try await ifSupported(API.planEnding, lease.id) { return plan }
    var plan = EndingPlan(costMicros: lease.totalMicros, reason: .unknown)
    plan.warnings = ["Your node runs an earlier version, so this may cost the full price. Restart it to get a plan."]
    return plan
  }

  /// Nil if the node is of an earlier version that lacks the route.
  package func ifSupported<Answer: Decodable>(_ route: APIRoute<NoBody, Answer>, _ id: String? = nil)
    async throws(NodeClientError) -> Answer?
  {
    do {
      return try await call(route, id)
    } catch {
      guard case .problem(let problem) = error, [404, 405].contains(problem.status) else { throw error }
      return nil
    }
  }

  private func singleRental(of lease: LeaseDocument) -> RentalDocument {
    RentalDocument(of: lease, nowMs: SystemClock.now.milliseconds)
  }
}
