import Hummingbird
import NodeAPI
import NodeCore

extension StandingRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [StandingSettings.self]

  nonisolated func addRoutes(to routes: inout Routes) {
    routes.add(API.standing) { _ in try await self.document() }
    routes.add(API.changeStanding) { request in try await self.change(request.body()) }
    routes.add(API.shedReports) { _ in try await self.reports() }
    routes.add(API.shed) { request in try await self.shed(request.body()) }
    routes.add(API.endShed) { _ in try await self.endShed() }
    routes.add(API.suggestedPrices) { _ in try await self.suggestedPrices() }
  }

  func apply(_ settings: NodeSettings) async { await go(by: settings.section(), settings.section(OfferPolicy.self)) }

  func addStatus(to status: inout StatusDocument) async { status.shed = await outlook() }

  func run() async throws {
    // Apart, so that a slow command of the owner's does not hold up a power event.
    async let polling: Void = Periodic.run(every: .seconds(1)) { await self.poll() }
    await Periodic.run(every: .seconds(1)) { await self.step(isUrgent: false) }
    await polling
    try? save()
  }
}
