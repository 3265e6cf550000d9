import Market
import NodeAPI
import NodeFiles
import WorkerProtocol

/// Gives a workspace to a machine that is already rented.
struct WorkspaceAdoption: Sendable {
  /// The machine's leases, the first one first.
  private let chain: [LeaseDocument]
  private let openLeases: Set<String>

  init(of id: String, among leases: [LeaseDocument]) throws {
    guard let named = leases.first(where: { $0.id == id && $0.role == .renter }) else {
      throw Problem.notFound("you have rented no lease \(id.excerpt); `leases` lists your leases")
    }
    let earlier = sequence(first: named) { next in leases.first { $0.extendedBy == next.id } }
    let later = sequence(first: named) { former in leases.first { $0.id == former.extendedBy } }
    chain = earlier.reversed() + later.dropFirst()
    openLeases = Set(leases.filter { !$0.isOver }.map(\.id))
    guard named.byHand != true, chain.contains(where: { !$0.isOver || $0.fetchEndMs != nil }) else {
      throw Self.refusal("lease \(named.name) has no files that your node can reach")
    }
  }

  func attach(_ folder: WorkspaceFolder) throws -> WorkspaceDocument {
    let active = try WorkspaceFolder.all(in: folder.directory).map(\.document).filter { $0.state != .stopped }
    if let holder = active.first(where: { workspace in chain.contains { $0.id == workspace.lease } }) {
      guard holder.name == folder.name else { throw Self.refusal("that machine has workspace \(holder.name) already") }
      return holder
    }
    if active.contains(where: { $0.name == folder.name && $0.lease.map(openLeases.contains) == true }) {
      throw Self.refusal("workspace \(folder.name) is on another machine; stop it first, or choose a new name")
    }
    try folder.attach(to: chain[0].id, boughtWith: resumingRequest(for: folder.name), isInUse: true)
    return folder.document
  }

  private func resumingRequest(for workspace: String) -> PurchaseRequest {
    let lease = chain[0]
    var machine = MachineRequest(gpuClasses: [lease.gpuClass], gpus: lease.gpus)
    machine.image = lease.setup?.image
    var request = PurchaseRequest(machines: [machine], durationMs: lease.endMs - lease.startMs)
    request.command = lease.setup?.command
    request.workspace = workspace
    return request
  }

  private static func refusal(_ reason: String) -> Problem { .notNow("The workspace was not attached", reason) }
}
