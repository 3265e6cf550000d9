import Gossip
import Logging
import Market
import NodeAPI
import Transport

/// A node's settings, checked: those of the kernel, and each feature's section.
package struct NodeSettings: Sendable {
  /// How log lines look.
  package enum LogFormat: String, Sendable {
    case human
    case json
  }

  var listen: HostPort?
  var advertise: String?
  var peers: [HostPort] = []
  var keepsHistory = false
  /// Where the API listens over TCP; nil when it does not.
  var http: HostPort?
  var httpAllowsRemote = false
  var httpNames: [HostPort] = []
  /// The worker's socket; nil without a worker.
  var worker: String?
  var renters = GossipParameters.standard.direct.maximumInbound
  /// Nil leaves it to whether the node is a server.
  var members: Int?
  var newKeyAllowanceBytes = 256 << 20
  package var logLevel = Logger.Level.notice
  /// Nil chooses the format that suits standard error.
  package var logFormat: LogFormat?
  private var sections: [any SettingsSection] = []

  /// Reads the settings from the layers, and checks them by the market's rules.
  package init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    listen = try layers.value(.listen) { HostPort($0) }
    advertise = try layers.value(.advertise) { HostPort.isHost($0) ? $0 : nil }
    peers = try layers.values(.peers) { HostPort($0) }
    keepsHistory = try layers.flag(.keepHistory) ?? false
    http = try layers.value(.http) { HostPort($0) }
    httpAllowsRemote = try layers.flag(.httpAllowRemote) ?? false
    httpNames = try layers.values(.httpNames) { HostPort($0) }
    worker = try layers.value(.worker) { Self.isSocketPath($0) ? $0 : nil }
    renters = try layers.number(.renters).map { Int($0) } ?? renters
    members = try layers.number(.members).map { Int($0) }
    newKeyAllowanceBytes = try layers.value(.newKeyAllowance, Self.allowanceBytes) ?? newKeyAllowanceBytes
    logLevel = try layers.value(.logLevel) { Logger.Level(rawValue: $0) } ?? .notice
    logFormat = try layers.value(.logFormat) { ["auto", "human", "json"].contains($0) ? $0 : nil }
      .flatMap(LogFormat.init(rawValue:))
    for section in layers.sections {
      if let values = try section.init(layers, genesis: genesis) { sections.append(values) }
    }
  }
}

extension NodeSettings {
  /// The limits of gossip.
  var gossip: GossipParameters {
    var gossip = GossipParameters.standard
    // Behind NAT the node dials its renters itself, and it still needs its other counterparties.
    gossip.direct.maximumInbound = renters
    gossip.direct.maximumWanted += renters
    gossip.views.maximumConnections += renters
    return gossip
  }

  /// The limits of the transport. Each further renter adds a connection, and streams for its shells and logs.
  var transport: TransportConfiguration {
    var transport = TransportConfiguration()
    let furtherRenters = renters - GossipParameters.standard.direct.maximumInbound
    transport.maximumConnections += furtherRenters
    transport.maximumConnectionsFromLoopback += furtherRenters
    transport.maximumStreams += furtherRenters * transport.maximumStreamsPerNode
    return transport
  }

  /// The bytes of a size up to 1 TiB, rounded up to whole MiB.
  private static func allowanceBytes(_ text: String) -> Int? {
    let mostMebibytes: Int64 = 1 << 20
    guard let mebibytes = MemoryText.parse(text), mebibytes <= mostMebibytes else { return nil }
    return Int(mebibytes) << 20
  }

  /// Whether a Unix socket can have the path: an absolute one that fits in its address.
  private static func isSocketPath(_ text: String) -> Bool {
    text.hasPrefix("/") && (2...NodeSocket.maximumPathBytes).contains(text.utf8.count)
  }

  package var warnings: [String] { sections.flatMap(\.warnings) }

  /// A feature's settings; nil if they turn it off.
  func optionalSection<Section: SettingsSection>() -> Section? { sections.compactMap { $0 as? Section }.first }

  func section<Section: SettingsSection>(_: Section.Type = Section.self) -> Section {
    guard let section: Section = optionalSection() else { preconditionFailure("no feature declares \(Section.self)") }
    return section
  }
}

extension ConfigurationLayers {
  /// The value of a setting; nil without one. `read` returns nil for text that is not allowed.
  func value<Value>(
    _ key: ConfigurationKey, _ read: (String) -> Value?
  ) throws(ConfigurationError) -> Value? {
    try values(key, read).first
  }

  func values<Value>(
    _ key: ConfigurationKey, _ read: (String) -> Value?
  ) throws(ConfigurationError) -> [Value] {
    guard let entry = self[key] else { return [] }
    return try entry.texts.map { text throws(ConfigurationError) in
      guard let value = read(text) else { throw refusal(of: entry, text, allowed: key.allowed) }
      return value
    }
  }

  func isSet(_ key: ConfigurationKey) -> Bool { self[key]?.layer != nil }

  func flag(_ key: ConfigurationKey) throws(ConfigurationError) -> Bool? {
    try value(key) { ["true": true, "false": false][$0.lowercased()] }
  }

  func number(_ key: ConfigurationKey) throws(ConfigurationError) -> Int64? {
    guard case .number(let range) = key.kind else { preconditionFailure("\(key.name) is not a number") }
    return try value(key) { text in Int64(text).flatMap { range.contains($0) ? $0 : nil } }
  }

  /// The error for a setting whose value has the right form but cannot be used.
  func refusal(of key: ConfigurationKey, because reason: String) -> ConfigurationError {
    guard let entry = self[key], !entry.texts.isEmpty else {
      return .unusable(location: nil, reason: "\(key.name) must be set, because \(reason)")
    }
    let (name, location) = origin(of: entry)
    let value = entry.texts.joined(separator: ", ")
    return .unusable(location: location, reason: "\(name) cannot be \"\(value.excerpt)\", because \(reason)")
  }

  func refusal(of entry: Entry, _ text: String, allowed: String) -> ConfigurationError {
    let (name, location) = origin(of: entry)
    return .value(name: name, location: location, value: text, allowed: allowed)
  }

  /// The flag, variable or key that states a setting, and its place in the file.
  private func origin(of entry: Entry) -> (name: String, location: String?) {
    switch entry.layer {
    case .flag?: (entry.key.flag, nil)
    case .environment?: (entry.key.variable, nil)
    case .file?, .standard?, nil: (entry.key.name, entry.location)
    }
  }
}
