import Accounts
import Leases
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles
import Settlement

/// Shows each machine as one rental, and changes or ends it under the name of any of its leases.
struct RentalFeature: NodeFeature {
  let leases: LeaseRuntime

  private var leaseRoutes: LeaseRoutes { leases.routes }

  func addRoutes(to routes: inout Routes) {
    routes.addList(API.rentals) { request in
      let states = try LeaseStates(request)
      let ids = try await request.items(before: rentalIDs(onlyLive: states.needsOnlyLive), id: \.hex)
      let rentals = try await ids.latest(request.limit() ?? .max) { ids in
        await documents(of: ids).filter { states.includes($0.state) }
      }
      return Listing(try await withWork(rentals))
    }
    routes.add(API.rental) { try await rental(namedBy: $0) }
    routes.add(API.rentalResults) { request in try await withWorkspace(of: request) { try ResultFolder(of: $0).files() }
    }
    routes.addResponse(API.rentalResult) { request in
      try await withWorkspace(of: request) {
        try ResultFolder(of: $0).response(to: request, notingIn: DownloadLog(of: $0))
      }
    }
    routes.add(API.rentalLogin) { try await loginLease(for: sale(namedBy: $0)) }
    routes.add(API.setUpRental) { request in
      let named = try await sale(namedBy: request)
      _ = try await leaseRoutes.setUp(openLease(from: named), as: request.body())
      return await leases.rentalDocument(of: named)
    }
    routes.add(API.planRentalEnding) { request in
      let lease = try await openLease(from: sale(namedBy: request))
      return try await leaseRoutes.planEnding(from: lease, countsEarlierLeases: true)
    }
    routes.add(API.endRental) { request in
      let named = try await sale(namedBy: request)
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
      for rental in leases.rentalDocuments(of: trades.compactMap { leases.sales[$0] }) {
        documents[rental.id.hex] = rental
      }
      return documents
    }
  }

  func rental(namedBy request: RouteRequest<some Any>) async throws -> RentalDocument {
    try await withWork([leases.rentalDocument(of: sale(namedBy: request))])[0]
  }

  /// The lease for a shell. A name keeps working after the node has forgotten its lease.
  func lease(toEnterBy request: RouteRequest<some Any>) async throws -> TradeID {
    if let listed = try? await leaseRoutes.identifier(request) { return listed }
    return try await sale(namedBy: request).trade
  }

  /// Ends the rental that a lease belongs to, unless it is over.
  func end(rentalOf lease: String) async throws {
    guard let named = try? await sale(named: lease), let open = try? await openLease(from: named) else { return }
    _ = try await leases.end(open, as: LeaseNote())
  }

  private func sale(namedBy request: RouteRequest<some Any>) async throws -> Sale {
    try await sale(named: leaseRoutes.digits(in: request))
  }

  /// Adds their workspaces and jobs, which are on the disk.
  private func withWork(_ rentals: [RentalDocument]) async throws -> [RentalDocument] {
    guard rentals.contains(where: { $0.current.role == .renter }) else { return rentals }
    return try await NIOThreadPool.singleton.runIfActive { [directory = leaseRoutes.directory, token = Caller.token] in
      let workspaces = WorkspaceFolder.byRental(in: directory, visibleTo: token)
      let jobs = OpenJobs(in: directory)
      return rentals.map { rental in
        var described = rental
        described.workspace = workspaces[rental.id]?.document
        let isSaved = described.workspace.map { $0.problem == nil } ?? false
        if isSaved, let index = rental.conditions.firstIndex(where: { $0.kind == .files && $0.advice != nil }) {
          described.conditions[index].advice = "For your saved copy: p2pnode lease \(rental.name) results"
        }
        described.job = jobs.job(on: rental.current.id)
        return described
      }
    }
  }

  private func withWorkspace<Value: Sendable>(
    of request: RouteRequest<NoBody>, _ body: @escaping @Sendable (WorkspaceFolder) throws -> Value
  ) async throws -> Value {
    let rental = try await leases.rentalDocument(of: sale(namedBy: request))
    return try await NIOThreadPool.singleton.runIfActive { [directory = leaseRoutes.directory, token = Caller.token] in
      guard let workspace = WorkspaceFolder.byRental(in: directory, visibleTo: token)[rental.id] else {
        throw Problem.notFound("the node has no files of lease \(rental.name)")
      }
      return try body(workspace)
    }
  }

  /// Those with a lease that the node still lists, in the order of their starts.
  @LedgerActor private func rentalIDs(onlyLive: Bool) -> [TradeID] {
    let core = leases.ledger.core
    let listed = (onlyLive ? core.liveSales : core.sales.matching("")).filter(isVisible)
    return Dictionary(listed.map { core.sales(inRentalOf: $0)[0] }.map { ($0.trade, $0) }) { $1 }.values.inOrderOfStarts
  }

  @LedgerActor private func documents(of rentals: ArraySlice<TradeID>) -> [RentalDocument] {
    rentals.compactMap { leases.ledger.core.sales(named: $0.hex).first }.map(leases.rentalDocument)
  }

  @LedgerActor private func isVisible(_ sale: Sale) -> Bool {
    leases.tokens.isVisible(order: leases.ledger.core.sales(inRentalOf: sale)[0].terms.bid)
  }

  /// The lease with a name. One that is long over and was never extended is known only by its charge.
  @LedgerActor fileprivate func sale(named digits: String) throws -> Sale {
    let query = try IdentifierQuery("lease", digits)
    var found = leases.ledger.core.sales(named: query.text).filter(isVisible)
    if found.isEmpty {
      found = leases.ledger.core.accounts.charges(in: query.range()).map(\.sale).filter(isVisible)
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
    guard let trade = open.first else { throw .over(named.trade) }
    return trade
  }
}

extension LeaseRuntime {
  @LedgerActor func forgottenLease(named digits: String) async -> LeaseDocument? {
    (try? RentalFeature(leases: self).sale(named: digits)).map { document($0, now: clock.now) }
  }
}
