import Logging

/// A setting of the node. The names of its flag and of its variable follow from its name in `config.yaml`.
package struct ConfigurationKey: Hashable, Sendable {
  /// The type of a value.
  enum Kind: Hashable, Sendable {
    /// `HOST:PORT`.
    case address
    /// Several values.
    case list
    /// A text with a form of its own.
    case text
    /// A host without a port.
    case host
    /// A file.
    case path
    /// One of the words.
    case choice([String])
    /// `true` or `false`.
    case flag
    /// A whole number.
    case number(ClosedRange<Int64>)
    /// A price of the market.
    case price
    /// An attribute of an offer.
    case attribute
  }

  /// The name; dots separate sections.
  package let name: String
  let kind: Kind
  /// The default; nil without one.
  let standard: String?
  /// The allowed values in words.
  package let allowed: String
  /// What the setting does, in one line.
  let summary: String
  /// Whether a running node takes a new value on SIGHUP.
  package var isReloadable = false
  /// Whether the command line has a flag for it.
  var hasFlag = true

  /// Stands for a GPU class of the market in a name.
  static let classPlaceholder = "CLASS"

  /// The variable's name.
  var variable: String { "P2PNODE_" + name.uppercased().map { $0.isLetter || $0.isNumber ? String($0) : "_" }.joined() }

  /// The flag's name.
  var flag: String {
    // The flag of a list is in the singular, because it is given once for each element.
    let word = kind == .list && name.hasSuffix("s") ? String(name.dropLast()) : name
    return "--\(word.replacing("_", with: "-"))"
  }

  /// Whether each GPU class has its own value.
  var isPerClass: Bool { name.hasSuffix(".\(Self.classPlaceholder)") }

  func forClass(_ id: String) -> ConfigurationKey {
    ConfigurationKey(
      name: name.dropLast(Self.classPlaceholder.count) + id, kind: kind, standard: standard, allowed: allowed,
      summary: summary, isReloadable: isReloadable, hasFlag: hasFlag)
  }

  /// The parts of the name.
  var components: [String] { name.split(separator: ".").map(String.init) }

  /// The beginning of the names of the classes' lowest prices.
  static let pricePrefix = "offers.minimum_price."
}

extension ConfigurationKey {
  package static let listen = ConfigurationKey(
    name: "listen", kind: .address, standard: nil, allowed: "HOST:PORT, such as 127.0.0.1:47100 or [::1]:47100",
    summary: "The address on which to accept peers; by default, the node chooses one that suits the market")
  package static let advertise = ConfigurationKey(
    name: "advertise", kind: .host, standard: nil, allowed: "a host name or an address without a port",
    summary: "The public host name or address of this node, if it is behind NAT")
  package static let peers = ConfigurationKey(
    name: "peers", kind: .list, standard: nil, allowed: "a list of HOST:PORT",
    summary: "The nodes to connect to first, instead of the market's bootstrap addresses")
  package static let keepHistory = ConfigurationKey(
    name: "keep_history", kind: .flag, standard: "false", allowed: "true or false",
    summary: "Keep and serve the full history of other nodes' feeds instead of pruning it at checkpoints")
  package static let http = ConfigurationKey(
    name: "http", kind: .address, standard: nil, allowed: "HOST:PORT, such as 127.0.0.1:8080",
    summary: "The TCP address of the dashboard and the API; access requires a token")
  package static let httpAllowRemote = ConfigurationKey(
    name: "http_allow_remote", kind: .flag, standard: "false", allowed: "true or false",
    summary: "Allow `http` to be an address that other machines can reach; the traffic is not encrypted")
  package static let httpNames = ConfigurationKey(
    name: "http_names", kind: .list, standard: nil, allowed: "a list of HOST:PORT",
    summary: "Additional host names that browsers use to reach `http`")
  package static let worker = ConfigurationKey(
    name: "worker", kind: .path, standard: nil, allowed: "the path of a Unix socket, such as /run/p2pnode/worker.sock",
    summary: "The socket of `p2pnode worker`, which runs leases in containers; without it, you deliver leases manually")
  static let renters = ConfigurationKey(
    name: "renters", kind: .number(32...1000), standard: "32", allowed: "32 to 1000",
    summary: "How many renters this node serves at once", hasFlag: false)
  static let members = ConfigurationKey(
    name: "members", kind: .number(24...10_000), standard: nil, allowed: "24 to 10000",
    summary: "How many nodes can follow the market through this one; by default 2000 on a server, and otherwise 24",
    hasFlag: false)
  static let newKeyAllowance = ConfigurationKey(
    name: "new_key_allowance", kind: .text, standard: "256mib", allowed: "a size from 1mib to 1tib, such as 1gib",
    summary: "How much this node stores for all keys together that are new to the market", hasFlag: false)
  package static let logLevel = ConfigurationKey(
    name: "log_level", kind: .choice(Logger.Level.allCases.map(\.rawValue)), standard: "notice",
    allowed: Logger.Level.allCases.map(\.rawValue).joined(separator: ", "),
    summary: "The minimum level of messages to log",
    isReloadable: true)
  package static let logFormat = ConfigurationKey(
    name: "log_format", kind: .choice(["auto", "human", "json"]), standard: "auto", allowed: "auto, human, json",
    summary: "The log format; auto means human on a terminal and JSON lines elsewhere")

  private static let kernel = [
    listen, advertise, peers, keepHistory, http, httpAllowRemote, httpNames, worker, renters, members, newKeyAllowance,
    logLevel,
    logFormat,
  ]

  /// Variables with the same prefix that are not settings: the data directory and the passphrase are needed before the
  /// settings are read.
  static let otherVariables = [
    "P2PNODE_CATALOGUE_SIZE", "P2PNODE_DATA", "P2PNODE_LINK", "P2PNODE_PASSPHRASE", "P2PNODE_PUBLISHED_PORTS",
    "P2PNODE_SSH_COMMAND", "P2PNODE_TOKEN", "P2PNODE_WORKER_CONFIG",
  ]

  /// All settings, in the order in which they are shown.
  static func all(with sections: [any SettingsSection.Type]) -> [ConfigurationKey] {
    kernel + sections.flatMap { $0.keys }
  }

  /// A setting without a flag that a running node reads again.
  static func live(
    _ name: String, kind: Kind = .text, standard: String? = nil, allowed: String, _ summary: String
  ) -> ConfigurationKey {
    ConfigurationKey(
      name: name, kind: kind, standard: standard, allowed: allowed, summary: summary, isReloadable: true, hasFlag: false
    )
  }
}
