import Logging
import Market
import NIOPosix
import NodeAPI
import Relaying
import ServiceLifecycle
import Synchronization
import Transport

package struct PortMappingSettings: SettingsSection, Hashable {
  package static let name = "port_mapping"
  private static let key = ConfigurationKey.live(
    name, kind: .flag, standard: "false", allowed: "true or false",
    "Whether the node asks your router to open its port, by NAT-PMP or UPnP")
  static let keys = [key]

  let isEnabled: Bool

  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    isEnabled = try layers.flag(Self.key) ?? false
  }
}

/// Keeps the node's port open on the router, while the node runs and its owner wants that.
final class PortMappingFeature: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [PortMappingSettings.self]
  /// Much shorter than a mapping's lifetime, because a router that restarts forgets it.
  private static let renewalPause = Duration.seconds(300)

  private struct State {
    var isEnabled: Bool
    var outcome = PortMappingDocument()
    /// Reloading the settings asks the router again at once.
    var isDue = false
  }

  private let relays: RelayRuntime
  private let router: HomeRouter
  private let state: Mutex<State>
  private let changes = ChangeSignal()

  init(_ context: NodeContext, relays: RelayRuntime) {
    self.relays = relays
    router = HomeRouter(port: UInt16(clamping: context.listening.port))
    let settings: PortMappingSettings = context.settings.section()
    state = Mutex(State(isEnabled: settings.isEnabled))
  }

  func apply(_ settings: NodeSettings) async {
    let wanted: PortMappingSettings = settings.section()
    state.withLock { $0 = State(isEnabled: wanted.isEnabled, isDue: true) }
    changes.signal()
  }

  func addStatus(to status: inout StatusDocument) async {
    status.reachability?.portMapping = state.withLock { $0.isEnabled ? $0.outcome : nil }
  }

  func run() async throws {
    let mapping = await cancelWhenGracefulShutdown { await self.keepMapping() }
    if let mapping { await close(mapping) }
  }

  /// - Returns: how the port was last opened, unless it has been closed since.
  private func keepMapping() async -> PortMappingDocument? {
    var mapping: PortMappingDocument?
    while !Task.isCancelled {
      state.withLock { $0.isDue = false }
      if state.withLock({ $0.isEnabled }) {
        mapping = await open(renewing: mapping) ?? mapping
      } else if let opened = mapping.take() {
        await close(opened)
        dropIncomingPeers()
      }
      await changes.waitUntil(atMost: Self.renewalPause) { state.withLock { $0.isDue } }
    }
    return mapping
  }

  private func open(renewing former: PortMappingDocument?) async -> PortMappingDocument? {
    var outcome = PortMappingDocument(problem: "the node listens only on \(relays.listening.host)")
    if !relays.listening.isLoopback {
      // The pool refuses work only while the node stops.
      guard let answer = try? await NIOThreadPool.singleton.runIfActive({ self.router.open(renewing: former) }) else {
        return nil
      }
      outcome = answer
    }
    let isNews = state.withLock { [outcome] in exchange(&$0.outcome, with: outcome) != outcome }
    if isNews { relays.logger.notice("asked the router to open the port", metadata: ["outcome": "\(outcome.text)"]) }
    let mapping = outcome.method == nil ? nil : outcome
    let isUnreachable = relays.core.withLock { $0.reachability == .unreachable }
    if isNews || (mapping != nil && isUnreachable) {
      relays.post(.portMappingChanged(publicPort: (mapping ?? former)?.port))
    }
    return mapping
  }

  private func close(_ mapping: PortMappingDocument) async {
    // In a task of its own, so that a node that stops just now still closes the port.
    let closing = Task { try await NIOThreadPool.singleton.runIfActive { self.router.close(mapping) } }
    if let problem = try? await closing.value {
      relays.logger.warning("the router has not closed the port", metadata: ["why": "\(problem)"])
    }
  }

  /// Their connections outlive the mapping, and would make both ends believe that the port is still open.
  private func dropIncomingPeers() {
    for connection in relays.transport.connections where connection.direction == .inbound && connection.relay == nil {
      connection.close("the router's port is closed")
    }
    relays.post(.portMappingChanged(publicPort: nil))
  }
}
