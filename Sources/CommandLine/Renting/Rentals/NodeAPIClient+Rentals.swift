import NodeAPI
import NodeClient

extension NodeAPIClient {
  /// The rental that has a lease with this name.
  package func rental(named name: some CustomStringConvertible) async throws(NodeClientError) -> RentalDocument {
    try await call(API.rental, LeaseDocument.digits(of: name.description))
  }

  /// The lease that a login under a name reaches.
  package func leaseWithMachine(of name: some CustomStringConvertible) async throws(NodeClientError) -> LeaseDocument {
    try await call(API.rentalLogin, LeaseDocument.digits(of: name.description))
  }

  /// The first lease that a command under a name affects. If the rental is over, the node refuses what follows.
  package func openLease(named name: String, in rental: RentalDocument) async throws(NodeClientError) -> LeaseDocument {
    let id = rental.openLeases(named: name).first ?? rental.leases(from: name).first ?? rental.current.id
    guard id != rental.current.id else { return rental.current }
    return try await call(API.lease, id)
  }
}
