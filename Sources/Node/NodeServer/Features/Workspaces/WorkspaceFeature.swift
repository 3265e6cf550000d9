import Market
import NIOPosix
import NodeAPI
import NodeFiles

/// Lists, attaches, stops and deletes workspaces, and reports those whose files are at risk.
struct WorkspaceFeature: NodeFeature, NoticeSource {
  let directory: DataDirectory
  let leases: LeaseRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.workspaces) { _ in
      try await NIOThreadPool.singleton.runIfActive { try WorkspaceFolder.all(in: directory).map(\.document) }
    }
    routes.add(API.attachWorkspace) { request in
      let name = try request.parameter("name")
      guard WorkspaceDocument.isName(name) else {
        throw Problem.badRequest("the name is \"\(name.excerpt)\"; allowed: \(WorkspaceFolder.allowedNames)")
      }
      let rentals = await LedgerActor.run { leases.rentalDocuments(of: leases.sales.matching("")) }
      let adoption = try await WorkspaceAdoption(of: request.body().lease, among: rentals)
      return try await NIOThreadPool.singleton.runIfActive { try adoption.attach(WorkspaceFolder(name, in: directory)) }
    }
    routes.add(API.stopWorkspace) { request in
      let folder = try await folder(named: request.parameter("name"))
      if let rental = try folder.latestRental() { try await RentalFeature(leases: leases).end(rentalOf: rental.hex) }
      return try await NIOThreadPool.singleton.runIfActive { folder.document }
    }
    routes.add(API.deleteWorkspace) { request in
      let folder = try await folder(named: request.parameter("name"))
      return try await NIOThreadPool.singleton.runIfActive {
        if let obstacle = folder.obstacleToDeleting { throw Problem.notNow("The workspace was not deleted", obstacle) }
        let workspace = folder.document
        try folder.delete()
        return workspace
      }
    }
  }

  private func folder(named name: String) async throws -> WorkspaceFolder {
    let all = try await NIOThreadPool.singleton.runIfActive { try WorkspaceFolder.all(in: directory) }
    guard let folder = all.first(where: { $0.name == name }) else {
      throw Problem.notFound("there is no workspace \"\(name.excerpt)\"; `workspaces` lists them")
    }
    return folder
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    try? await NIOThreadPool.singleton.runIfActive {
      do {
        let problems = try WorkspaceFolder.all(in: directory).compactMap { folder in
          (folder.trouble ?? folder.largeSaveText.map { "Workspace \(folder.name): \($0)." }).map {
            Notice(.workspace, subject: folder.name, $0)
          }
        }
        return Findings(problems: problems)
      } catch {
        return Findings(problems: [Notice(.workspace, "No workspace is being saved: \(error)")])
      }
    }
  }
}
