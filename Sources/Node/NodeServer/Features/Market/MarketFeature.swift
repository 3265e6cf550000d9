import Hummingbird
import NodeAPI
import NodeCore

/// The node itself, its network and its peers.
extension APIServer {
  func addNodeRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("network") { _, _ in try await json(runtime.read { DocumentBuilder(core: $0, now: $1).network() }) }
    api.get("status") { _, _ in try json(await status.document(runtime)) }
    api.get("peers") { _, _ in
      try await json(
        runtime.read { core, now in
          let digest = core.bookDigest()
          return DocumentBuilder(core: core, now: now).peers(bookDigest: digest)
        })
    }
    addJoiningRoutes(api)
    api.post("stop") { _, _ in
      requestStop()
      return try json(await status.document(runtime))
    }
  }
}
