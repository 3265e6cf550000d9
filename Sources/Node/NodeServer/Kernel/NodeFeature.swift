import Logging
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import NodeMetrics
import ServiceLifecycle
import Transport

/// A part of the node that plugs into the kernel. It implements only the requirements that it needs, and gets the
/// features that it depends on through its initializer.
protocol NodeFeature: Service {
  static var settingsSections: [any SettingsSection.Type] { get }
  static var metrics: [MetricDefinition] { get }

  func addRoutes(to routes: inout Routes)
  /// Takes the settings that SIGHUP has reloaded.
  func apply(_ settings: NodeSettings) async
  func addStatus(to status: inout StatusDocument) async
  /// The present values of its gauges.
  func samples() async -> [MetricSample]
  /// What it adds to `GET /v1/events`. Called once.
  func makeEventSource() async -> (any EventSource)?
}

extension NodeFeature {
  static var settingsSections: [any SettingsSection.Type] { [] }
  static var metrics: [MetricDefinition] { [] }

  func addRoutes(to routes: inout Routes) {}
  func apply(_ settings: NodeSettings) async {}
  func addStatus(to status: inout StatusDocument) async {}
  func samples() async -> [MetricSample] { [] }
  func makeEventSource() async -> (any EventSource)? { nil }
  func run() async throws {}
}

/// What the kernel gives a feature. The node has restored its feeds, and begins once all features exist.
struct NodeContext: Sendable {
  let node: NodeRuntime
  let identity: Identity
  let origin: StoreOrigin
  let directory: DataDirectory
  let configuration: ConfigurationSource
  /// The settings at the start.
  let settings: NodeSettings
  let transport: Transport
  let listening: HostPort
  /// Whether the node listens on a bootstrap address of the network.
  let isBootstrap: Bool
  /// Whether others join the market through this node.
  let isServer: Bool
  let events: EventHub
  let pace: Pace = Pace()

  var clock: NodeClock { node.clock }
  var logger: Logger { node.logger }
}
