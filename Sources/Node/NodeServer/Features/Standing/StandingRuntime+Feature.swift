import Hummingbird

/// Standing offers and power events.
extension APIServer {
  func addStandingRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("standing") { _, _ in try await json(standing.document()) }
    api.post("standing") { request, _ in try await json(standing.change(document(of: request))) }
    api.get("shed") { _, _ in try await json(standing.reports()) }
    api.post("shed") { request, _ in try await json(standing.shed(document(of: request))) }
    api.post("shed/end") { _, _ in try await json(standing.endShed()) }
  }
}
