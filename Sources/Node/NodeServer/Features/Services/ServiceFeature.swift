import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeFiles
import NodeMetrics

/// Shows the services that were started from this node's directory. Each runs in a process of its own.
struct ServiceFeature: NodeFeature, NoticeSource {
  static let metrics = [
    MetricDefinition(
      "p2pnode_service_errors", .gauge, "Requests of running services that have failed since their processes started"),
    MetricDefinition(
      "p2pnode_service_hourly_micros", .gauge,
      "What the replicas of all services cost an hour, in millionths of the market's currency"),
    MetricDefinition(
      "p2pnode_service_latency_seconds", .gauge, "Average time until an answer begins, at the slowest ready replica"),
    MetricDefinition(
      "p2pnode_service_replicas", .gauge, labels: [.init("state", ["ready", "wanted"])], "Replicas of all services"),
    MetricDefinition(
      "p2pnode_service_requests", .gauge, "Requests that running services have accepted since their processes started"),
  ]

  /// After a reboot, the runners need a moment to say how their services are.
  private static let startingTime = Duration.seconds(30)

  let directory: DataDirectory
  let startTime = SuspendingClock.now

  func addRoutes(to routes: inout Routes) {
    routes.add(API.services) { _ in try await document() }
  }

  private func document(countsSpending: Bool = true) async throws -> ServicesDocument {
    try await NIOThreadPool.singleton.runIfActive {
      do { return try ServicesDocument(in: directory, countsSpending: countsSpending) } catch {
        throw Problem.notNow("The services cannot be read", "\(error)")
      }
    }
  }

  /// Whether a service has replicas, or wants some.
  var hasAwakeService: Bool { get async { await runningServices().contains { $0.state != .asleep } } }

  private func runningServices() async -> [ServiceDocument] {
    // A notice reports a folder that cannot be read.
    let services = (try? await document(countsSpending: false))?.services ?? []
    return services.filter { $0.state != .stopped && $0.state != .failed }
  }

  func samples() async -> [MetricSample] {
    let services = await runningServices()
    let ready = services.flatMap(\.readyReplicas)
    let latencyMs = ready.compactMap(\.latencyMs).max() ?? 0
    return [
      MetricSample("p2pnode_service_errors", services.map(\.errors).reduce(0, +)),
      MetricSample("p2pnode_service_hourly_micros", services.map(\.hourlyMicros).reduce(0, +)),
      MetricSample("p2pnode_service_latency_seconds", nanoseconds: latencyMs.nanoseconds),
      MetricSample("p2pnode_service_replicas", ["ready"], ready.count),
      MetricSample("p2pnode_service_replicas", ["wanted"], services.map(\.wantedReplicas).reduce(0, +)),
      MetricSample("p2pnode_service_requests", services.map(\.requests).reduce(0, +)),
    ]
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    try? await NIOThreadPool.singleton.runIfActive {
      do { return Findings(problems: try ServiceFolder.all(in: directory).compactMap(notice)) } catch {
        return Findings(problems: [Notice(.service, "The services cannot be read: \(error)")])
      }
    }
  }

  private func notice(about folder: ServiceFolder) -> Notice? {
    let problems: [String]
    do {
      _ = try folder.service()
      let state = try folder.state()
      let isStarting = startTime.duration(to: .now) < Self.startingTime
      problems = state.problems(isCurrent: isStarting || folder.isCurrent(state))
    } catch {
      problems = ["\(error)"]
    }
    guard !problems.isEmpty else { return nil }
    var notice = Notice(.service, subject: folder.name, "Service \(folder.name): \(problems.joined(separator: " "))")
    notice.revision = notice.message
    return notice
  }
}
