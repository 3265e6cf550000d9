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
}
