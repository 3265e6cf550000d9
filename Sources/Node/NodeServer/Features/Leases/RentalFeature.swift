import Accounts
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// Shows each machine as one rental, and changes or ends it under the name of any of its leases.
struct RentalFeature: NodeFeature {
  let leases: LeaseRuntime

  private var leaseRoutes: LeaseRoutes { leases.routes }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.rentals) { request in
      let states = try request.words("state", among: LeaseDocument.State.knownCases.map(\.rawValue))
      return await all().filter { states?.contains($0.state.rawValue) ?? true }
    }
    routes.add(API.rental) { try await leases.rentalDocument(of: sale(named: $0.parameter("id"))) }
    routes.add(API.rentalLogin) { try await loginLease(for: sale(named: $0.parameter("id"))) }
    routes.add(API.setUpRental) { request in
      let named = try await sale(named: request.parameter("id"))
      _ = try await leaseRoutes.setUp(openLease(from: named), as: request.body())
      return await leases.rentalDocument(of: named)
    }
    routes.add(API.planRentalEnding) { request in
      let lease = try await openLease(from: sale(named: request.parameter("id")))
      return try await leaseRoutes.planEnding(from: lease, countsEarlierLeases: true)
    }
    routes.add(API.endRental) { request in
      let named = try await sale(named: request.parameter("id"))
      _ = try await leaseRoutes.end(openLease(from: named), as: request)
      return await leases.rentalDocument(of: named)
    }
  }

  func makeEventSource() async -> (any EventSource)? {
    let ledger = leases.ledger
    let watch = await LedgerWatch(ledger) { $0.leases }
    return DocumentEvents<RentalDocument>(.rentals, changes: ledger.changes) { @LedgerActor [leases] isTick in
      let trades = watch.take().union(isTick ? ledger.core.liveSales.map(\.trade) : [])
      // A lease that is forgotten, or has turned out to be an extension, no longer names a rental of its own.
      var documents = Dictionary(uniqueKeysWithValues: trades.map { ($0.hex, RentalDocument?.none) })
      for rental in leases.rentalDocuments(of: trades.compactMap { leases.sales[$0] }) { documents[rental.id] = rental }
      return documents
    }
  }

  /// The lease for a shell. A name keeps working after the node has forgotten its lease.
  func lease(toEnterBy request: RouteRequest<some Any>) async throws -> TradeID {
    if let listed = try? await leaseRoutes.identifier(request) { return listed }
    return try await sale(named: request.parameter("id")).trade
  }

  /// Those with a lease that the node still lists, in the order of their starts.
  @LedgerActor private func all() -> [RentalDocument] {
    let rentals = leases.rentalDocuments(of: leases.sales.matching("").filter(isVisible))
    return rentals.sorted { ($0.startMs, $0.id) < ($1.startMs, $1.id) }
  }

  @LedgerActor private func isVisible(_ sale: Sale) -> Bool {
    leases.tokens.isVisible(order: leases.ledger.core.sales(inRentalOf: sale)[0].terms.bid.hex)
  }

  /// The lease with a name. One that is long over and was never extended is known only by its charge.
  @LedgerActor fileprivate func sale(named digits: String) throws -> Sale {
    let query = try IdentifierQuery("lease", digits)
    var found = leases.ledger.core.sales(named: query.text).filter(isVisible)
    if found.isEmpty {
      found = leases.ledger.core.accounts.charges.map(\.sale).filter { query.matches($0.trade) && isVisible($0) }
    }
    let trade = try query.only(among: found.map(\.trade), hint: "`leases` lists them")
    return found.filter { $0.trade == trade }[0]
  }

  @LedgerActor private func loginLease(for named: Sale) -> LeaseDocument {
    let reached = leases.rental(of: named).lease(reachedAs: named.trade)
    return leases.tokens.marked(leases.document(reached.sale, now: leases.clock.now))
  }

  /// The first lease that a request under a lease's name affects.
  @LedgerActor private func openLease(from named: Sale) throws(LeaseRefusal) -> TradeID {
    let open = leases.rentalDocument(of: named).openLeases(named: named.trade.hex)
    guard let trade = open.first.flatMap({ TradeID(hex: $0) }) else { throw .over(named.trade) }
    return trade
  }
}

extension LeaseRuntime {
  @LedgerActor func forgottenLease(named digits: String) async -> LeaseDocument? {
    (try? RentalFeature(leases: self).sale(named: digits)).map { document($0, now: clock.now) }
  }
}
