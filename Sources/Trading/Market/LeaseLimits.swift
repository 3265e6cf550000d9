/// What a provider keeps its leases from doing. Its worker enforces this, and its profile tells renters.
public struct LeaseLimits: Codable, Hashable, Sendable {
  /// How much of the internet a lease reaches. The order of the cases gives the numbers on the wire.
  public enum Internet: String, Codable, CaseIterable, Sendable {
    case open
    /// Only ``LeaseLimits/destinations``.
    case listed
    case closed
  }

  /// The most destinations in a list.
  public static let maximumDestinations = 32
  /// The longest destination in bytes.
  public static let maximumDestinationBytes = 128

  /// How much of the internet a lease reaches.
  public var internet = Internet.open
  /// Host names, IPv4 addresses and networks. A profile leaves them out if they do not fit.
  public var destinations: [String] = []
  /// Whether the ports for sending mail are closed.
  public var blocksMail = false
  /// Whether programs are kept from creating namespaces.
  public var blocksNamespaces = false
  /// How many connections a lease may open per second on average; nil without a limit.
  public var connectionsPerSecond: UInt32?
  /// What a lease may receive, in Mbit/s; nil without a limit.
  public var downloadMbps: UInt32?
  /// What a lease may send, in Mbit/s; nil without a limit.
  public var uploadMbps: UInt32?

  /// No limits.
  public init() {}

  /// The limits in words, such as `no outgoing mail; 20 Mbit/s up`; nil without any.
  public var summary: String? {
    let phrases = [
      internetPhrase,
      blocksMail ? "no outgoing mail" : nil,
      connectionsPerSecond.map { "\($0) new connections a second" },
      downloadMbps.map { "\($0) Mbit/s down" },
      uploadMbps.map { "\($0) Mbit/s up" },
      blocksNamespaces ? "no nested containers or sandboxes" : nil,
    ].compactMap(\.self)
    return phrases.isEmpty ? nil : phrases.joined(separator: "; ")
  }

  private var internetPhrase: String? {
    switch internet {
    case .open: nil
    case .listed where destinations.isEmpty: "connections only to destinations that the provider has chosen"
    case .listed: "connections only to \(destinations.joined(separator: ", "))"
    case .closed: "no internet access"
    }
  }
}
