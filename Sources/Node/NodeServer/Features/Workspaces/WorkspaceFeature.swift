import Logging
import NIOPosix
import NodeAPI
import NodeFiles

/// Lists and stops workspaces, and sees to it that each one on a machine has its keeper.
struct WorkspaceFeature: NodeFeature {
  let directory: DataDirectory
  let logger: Logger

  func addRoutes(to routes: inout Routes) {
    routes.add(API.workspaces) { _ in
      try await NIOThreadPool.singleton.runIfActive { try WorkspaceFolder.all(in: directory).map(\.document) }
    }
    routes.add(API.stopWorkspace) { request in
      let name = try request.parameter("name")
      return try await NIOThreadPool.singleton.runIfActive {
        guard let folder = try WorkspaceFolder.all(in: directory).first(where: { $0.name == name }) else {
          throw Problem.notFound("there is no workspace \"\(name.excerpt)\"; `workspaces` lists them")
        }
        do { try folder.ask(to: .stop) } catch { throw Problem.notNow("The workspace was not stopped", "\(error)") }
        return folder.document
      }
    }
  }

  /// A keeper ends when the node stops, and may be killed.
  func run() async throws {
    await Periodic.run(every: .seconds(10)) {
      do {
        try await NIOThreadPool.singleton.runIfActive { try resumeKeepers() }
      } catch {
        logger.warning("a workspace is not being saved", metadata: ["why": "\(error)"])
      }
    }
  }

  private func resumeKeepers() throws {
    let results = try WorkspaceFolder.all(in: directory).map { folder in Result { try folder.resume() } }
    for result in results { try result.get() }
  }
}
