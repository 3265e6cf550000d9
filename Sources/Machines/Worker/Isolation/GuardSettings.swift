import Market

/// How the owner has relaxed or tightened the guards around leases.
public struct GuardSettings: Equatable, Sendable {
  /// Something that the default guards prevent.
  public enum Permission: String, CaseIterable, Sendable {
    case mail, router, namespaces
  }

  /// Enough for package managers and parallel downloads, and too few to scan a network or fill a router's tables.
  public static let defaultConnectionsPerSecond: UInt32 = 50

  /// What leases may do after all.
  public var permissions: Set<Permission> = []
  /// Nil for the default, and 0 for no limit.
  public var connectionsPerSecond: UInt32?
  /// What a lease may receive, in Mbit/s.
  public var downloadMbps: UInt32?
  /// What a lease may send, in Mbit/s.
  public var uploadMbps: UInt32?
  /// The only destinations that a lease reaches; empty for the whole internet.
  public var destinations: [String] = []

  /// The default guards.
  public init() {}
}

extension WorkerSettings {
  func forbids(_ permission: GuardSettings.Permission) -> Bool {
    ownerFiles.areGuardsOn && !guards.permissions.contains(permission)
  }

  /// The limits of a lease that starts now. What the owner has stated applies even while the default guards are off.
  var currentLimits: LeaseLimits {
    var limits = LeaseLimits()
    // Docker's own filter always refuses them, and a sandbox's namespaces are not the host's.
    limits.blocksNamespaces = !isSandbox && (engine == .docker || forbids(.namespaces))
    limits.downloadMbps = guards.downloadMbps
    limits.uploadMbps = guards.uploadMbps
    guard network != "none" else {
      limits.internet = .closed
      return limits
    }
    limits.internet = guards.destinations.isEmpty ? .open : .listed
    limits.destinations = guards.destinations
    limits.blocksMail = forbids(.mail)
    let defaultRate = ownerFiles.areGuardsOn ? GuardSettings.defaultConnectionsPerSecond : 0
    let rate = guards.connectionsPerSecond ?? defaultRate
    limits.connectionsPerSecond = rate > 0 ? rate : nil
    return limits
  }
}
