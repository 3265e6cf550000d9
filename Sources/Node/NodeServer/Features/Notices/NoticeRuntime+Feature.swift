import Hummingbird

/// The owner's `notify` command.
extension APIServer {
  func addNoticeRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.post("notify/test") { _, _ in try await json(status.operations.notices.sender.sendTest()) }
  }
}
