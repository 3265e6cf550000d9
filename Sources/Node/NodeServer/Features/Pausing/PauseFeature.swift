import NodeAPI
import NodeCore
import NodeFiles

/// Pauses and resumes trading. A file holds that state, so that it lasts over a restart and can precede a start.
struct PauseFeature: NodeFeature {
  private let node: NodeRuntime
  private let directory: DataDirectory

  init(_ context: NodeContext) async {
    node = context.node
    directory = context.directory
    if directory.isPaused { await node.handle(.paused(true)) }
  }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.pause) { _ in try await setPaused(true) }
    routes.add(API.resume) { _ in try await setPaused(false) }
  }

  func addStatus(to status: inout StatusDocument) async {
    if await node.read({ core, _ in core.isPaused }) { status.paused = true }
  }

  @WriterActor private func setPaused(_ isPaused: Bool) throws -> PauseDocument {
    // A full disk must not keep anybody from pausing.
    node.handle(.paused(isPaused))
    do {
      try directory.setPaused(isPaused)
    } catch {
      throw Problem.notNow("The change lasts only until a restart", "\(error)")
    }
    return PauseDocument(paused: isPaused)
  }
}
