import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import WorkerProtocol

/// Gives a workspace to a machine that is already rented.
struct WorkspaceAdoption: Sendable {
  private let rental: RentalDocument
  private let openRentals: [RentalDocument]

  init(of id: String, among rentals: [RentalDocument]) throws {
    guard let named = rentals.first(where: { $0.leases.map(\.hex).contains(id) && $0.current.role == .renter }) else {
      throw Problem.notFound("you have rented no lease \(id.excerpt); `leases` lists your leases")
    }
    rental = named
    openRentals = rentals.filter { !$0.isOver }
    guard !named.current.byHand, !named.isOver || named.current.fetchEndMs != nil else {
      throw Self.refusal("lease \(named.name) has no files that your node can reach")
    }
  }

  func attach(_ folder: WorkspaceFolder) throws -> WorkspaceDocument {
    let active = try WorkspaceFolder.all(in: folder.directory).map(\.document).filter { $0.state != .stopped }
    let holder = WorkspaceFolder.byRental(in: folder.directory)[rental.id].flatMap {
      $0.document.state == .stopped ? nil : $0
    }
    if let holder {
      if holder.name == folder.name { return holder.document }
      guard holder.isAutomatic else { throw Self.refusal("that machine has workspace \(holder.name) already") }
    }
    if let own = active.first(where: { $0.name == folder.name }), openRentals.contains(where: own.isActive) {
      throw Self.refusal("workspace \(folder.name) is on another machine; stop it first, or choose a new name")
    }
    try folder.attach(to: rental.id, boughtWith: resumingRequest(for: folder.name), isInUse: true)
    try holder?.ask(to: .release)
    return folder.document
  }

  private func resumingRequest(for workspace: String) -> PurchaseRequest {
    let lease = rental.current
    var machine = MachineRequest(gpuClasses: [lease.gpuClass], gpus: lease.gpus)
    machine.image = lease.setup?.image
    var request = PurchaseRequest(machines: [machine], durationMs: lease.endMs - lease.startMs)
    request.command = lease.setup?.command
    request.environment = lease.setup?.rememberedEnvironment
    request.workspace = workspace
    return request
  }

  private static func refusal(_ reason: String) -> Problem { .notNow("The workspace was not attached", reason) }
}
