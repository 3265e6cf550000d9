import Market
import WorkerProtocol

/// The changes that a line states for what a lease runs.
public struct SetupDraft: Hashable, Sendable {
  /// The words that begin a change.
  public enum Part: String, CaseIterable, Sendable {
    /// An image and a start command by one name.
    case template
    /// An image.
    case image
    /// A start command.
    case command
    /// A port on which the start command listens.
    case port
    /// A variable.
    case env
    /// A further public key.
    case key
    /// The idle limit.
    case stopIdle = "stop-idle"
    /// Permission to run while the renter's node is off.
    case unattended
    /// Something to take out.
    case without
  }

  /// What `without` can take out, besides single variables.
  static let removable = [Part.image, .command, .port, .env, .unattended].map(\.rawValue)

  /// The name or the file of a template. It replaces image and start command, unless the line states them too.
  public var template: String?
  /// The image; nil to keep it.
  public var image: String?
  /// The start command; nil to keep it.
  public var command: String?
  /// Further ports to forward.
  public var ports: [Int] = []
  /// Variables to add or to change.
  public var environment: [String: String] = [:]
  /// Public keys to add.
  public var keys: [SSHPublicKey] = []
  /// The idle limit, or ``IdleLimit/neverMs``; nil to keep it.
  public var idleLimitMs: TimeSpan?
  /// Whether to let the lease run while the renter's node is off.
  public var becomesUnattended = false
  /// What to take out: ``removable`` parts and names of variables.
  public var removed: [String] = []

  /// No change.
  public init() {}

  /// The setup after the changes. What is taken out goes first.
  ///
  /// - Parameter template: what ``template`` runs, given the renter's own variables.
  public func applied(
    to setup: LeaseSetupDocument, template: (([String: String]) -> LeaseSetupDocument)? = nil
  ) -> LeaseSetupDocument {
    var setup = removingParts(from: setup)
    if let template {
      let formerSettings = (setup.tool?.settings ?? []).filter { $0 != LeaseTool.modelVariable }
      let kept = (setup.environment ?? [:]).filter { !formerSettings.contains($0.key) }
      let fromTemplate = template(kept.merging(environment) { $1 })
      setup.image = fromTemplate.image ?? setup.image
      setup.command = fromTemplate.command
      setup.environment = fromTemplate.environment
    } else if command != nil, command != setup.command, setup.tool?.title != nil {
      setup.tool = nil
    }
    if becomesUnattended { setup.unattended = true }
    setup.image = image ?? setup.image
    setup.command = command ?? setup.command
    setup.override(environment)
    if let idleLimitMs { setup.idleLimitMs = idleLimitMs }
    if !ports.isEmpty {
      var tool = setup.tool ?? LeaseTool(ports: [])
      for port in ports where !tool.ports.contains(port) { tool.ports.append(port) }
      setup.tool = tool
    }
    let known = Set(setup.keys.compactMap { SSHPublicKey($0)?.key })
    setup.keys += keys.filter { !known.contains($0.key) }.map(\.line)
    return setup
  }

  private func removingParts(from present: LeaseSetupDocument) -> LeaseSetupDocument {
    var setup = present
    var variables = setup.environment ?? [:]
    for part in removed {
      switch Part(rawValue: part) {
      case .image: setup.image = nil
      case .command:
        setup.command = nil
        variables[LeaseTool.variable] = nil
      case .env: variables = variables.filter { $0.key == LeaseTool.variable }
      case .unattended: setup.unattended = nil
      case .port: break
      case .template, .key, .stopIdle, .without, nil: variables[part] = nil
      }
    }
    setup.environment = variables.isEmpty ? nil : variables
    if removed.contains(Part.port.rawValue) { setup.tool?.ports = [] }
    return setup
  }
}
