import Market
import NodeAPI
import NodeMetrics

struct NoticeSettings: Equatable, SettingsSection {
  private static let notify = ConfigurationKey.live(
    "notify", allowed: "a command for /bin/sh", "The command that receives each notice and forwards it to you")
  static let keys = [notify]

  let command: String?

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    command = try layers.value(Self.notify) { $0.allSatisfy(\.isWhitespace) ? nil : $0 }
  }
}

extension NoticeRuntime: NodeFeature {
  private static let events = Notice.Kind.allCases.filter { !$0.isTrouble }
  private static let problems = Notice.Kind.allCases.filter(\.isTrouble)

  static let settingsSections: [any SettingsSection.Type] = [NoticeSettings.self]
  static let metrics = [
    MetricDefinition(
      "p2pnode_notices_total", .counter, labels: [.init("kind", (events + problems).map(\.rawValue))],
      "Notices for the owner, by kind"),
    MetricDefinition(
      "p2pnode_notify_results_total", .counter, labels: [.init("result", ["sent", "failed", "dropped"])],
      "Runs of the notify command that succeeded or failed, and notices that were dropped"),
    MetricDefinition(
      "p2pnode_trouble", .gauge,
      labels: [.init("kind", ["store", "clock", "configuration"] + problems.map(\.rawValue) + ["notify"])],
      "1 while status reports this kind of problem"),
  ]

  nonisolated func addRoutes(to routes: inout Routes) {
    routes.add(API.testNotice) { [sender] _ in try await sender.sendTest() }
  }

  func apply(_ settings: NodeSettings) async { await sender.setCommand(settings.section(NoticeSettings.self).command) }

  func addStatus(to status: inout StatusDocument) async {
    status.troubles? += board.troubles
    status.reminders = board.reminders.isEmpty ? nil : board.reminders
    if let failure = await sender.trouble { status.troubles?.append(failure) }
  }

  /// The series of `p2pnode_trouble` that notices account for.
  func samples() async -> [MetricSample] {
    let hasSenderFailed = await sender.trouble != nil
    let present = Set(board.problems.map(\.kind))
    let problems = Self.problems.map {
      MetricSample("p2pnode_trouble", [$0.rawValue], isTrue: present.contains($0))
    }
    return problems + [MetricSample("p2pnode_trouble", ["notify"], isTrue: hasSenderFailed)]
  }
}
