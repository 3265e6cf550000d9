import NodeAPI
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
    /// A variable.
    case env
    /// A further public key.
    case key
    /// Permission to run while the renter's node is off.
    case unattended
    /// Something to take out.
    case without
  }

  /// What `without` can take out, besides single variables.
  static let removable = [Part.image, .command, .env, .unattended].map(\.rawValue)

  /// Replaces image and start command, unless the line states them too.
  public var template: LeaseTemplate?
  /// The image; nil to keep it.
  public var image: String?
  /// The start command; nil to keep it.
  public var command: String?
  /// Variables to add or to change.
  public var environment: [String: String] = [:]
  /// Public keys to add.
  public var keys: [SSHPublicKey] = []
  /// Whether to let the lease run while the renter's node is off.
  public var becomesUnattended = false
  /// What to take out: ``removable`` parts and names of variables.
  public var removed: [String] = []

  /// No change.
  public init() {}

  /// The setup after the changes. What is taken out goes first.
  public func applied(to setup: LeaseSetupDocument, software: SoftwareTable) -> LeaseSetupDocument {
    var setup = setup
    var variables = setup.environment ?? [:]
    for part in removed {
      switch Part(rawValue: part) {
      case .image: setup.image = nil
      case .command: setup.command = nil
      case .env: variables = [:]
      case .unattended: setup.unattended = nil
      case .template, .key, .without, nil: variables[part] = nil
      }
    }
    if let template {
      setup.image = template.image(in: software).name
      setup.command = template.command()
    }
    if becomesUnattended { setup.unattended = true }
    setup.image = image ?? setup.image
    setup.command = command ?? setup.command
    variables.merge(environment) { $1 }
    setup.environment = variables.isEmpty ? nil : variables
    let known = Set(setup.keys.compactMap { SSHPublicKey($0)?.key })
    setup.keys += keys.filter { !known.contains($0.key) }.map(\.line)
    return setup
  }
}
