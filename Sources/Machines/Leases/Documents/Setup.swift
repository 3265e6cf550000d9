import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// What the renter tells its provider: what to run, who may come in, and what is wrong with the machine. Each setup replaces
/// the one before.
public struct Setup: CosignedStatement {
  /// The purpose of the renter's signature.
  public static let domain = SigningDomain.setup
  /// Only the renter signs.
  public static let roles: [Party] = [.renter]
  /// The longest encoding in bytes.
  public static let maximumBytes = 16_384
  /// The longest name of an image in bytes.
  public static let maximumImageBytes = 256
  private static let maximumGroupBytes = 63

  /// A variable of the environment.
  public struct Variable: Hashable, Sendable {
    /// Its name: letters, digits and underscores.
    public let name: String
    public let value: String

    public init(name: String, value: String) {
      self.name = name
      self.value = value
    }
  }

  public let trade: TradeID
  /// Counts the setups of the lease, from 1.
  public let revision: UInt64
  /// The image, with its registry and tag; empty for the provider's own.
  public let image: String
  /// The start command for the image's shell; empty for none.
  public internal(set) var command: String
  /// Variables for the start command and for shells, by ascending names.
  public internal(set) var environment: [Variable]
  /// The public ssh keys that may come in, as lines of `authorized_keys`.
  public let keys: [String]
  /// What is wrong with the machine, for people; empty when nothing is.
  public let problem: String
  /// The lease whose machine and files this one goes on with; nil for a new start.
  public let continues: TradeID?
  /// The name of the group of leases that it belongs to; empty for none.
  public let group: String
  /// Whether the lease may run while the renter's node is off and signs no readings.
  public internal(set) var isUnattended: Bool

  /// A setup with the variables in any order.
  public init(
    trade: TradeID, revision: UInt64, image: String = "", command: String = "", environment: [Variable] = [],
    keys: [String] = [], problem: String = "", continues: TradeID? = nil, group: String = "",
    isUnattended: Bool = false
  ) {
    self.trade = trade
    self.revision = revision
    self.image = image
    self.command = command
    self.environment = environment.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    self.keys = keys
    self.problem = Field.ascii(problem, maximumBytes: End.maximumNoteBytes)
    self.continues = continues
    self.group = group
    self.isUnattended = isUnattended
  }

  /// The setup as a message.
  public var wire: WireSetup {
    var wire = WireSetup()
    wire.trade = .init(trade.bytes)
    wire.revision = revision
    wire.image = image
    wire.command = command
    wire.environment = environment.map { variable in
      var wire = WireVariable()
      wire.name = variable.name
      wire.value = variable.value
      return wire
    }
    wire.keys = keys
    wire.problem = problem
    wire.group = group
    wire.unattended = isUnattended
    wire.continues = .init(continues?.bytes ?? [])
    return wire
  }

  /// Reads a setup.
  public init(wire: WireSetup) throws(DocumentError) {
    trade = try Field.identifier(wire.trade, "trade")
    revision = wire.revision
    image = wire.image
    command = wire.command
    environment = wire.environment.map { Variable(name: $0.name, value: $0.value) }
    keys = wire.keys
    problem = wire.problem
    group = wire.group
    isUnattended = wire.unattended
    continues = wire.continues.isEmpty ? nil : try Field.identifier(wire.continues, "continues")
    try check()
  }

  /// Of two setups, the one with the higher revision counts.
  public func rank(signers: Set<Party>) -> [UInt64] { [revision] }

  /// Checks what a person or a node has given.
  public func check() throws(DocumentError) {
    guard revision > 0 else { throw .field("revision", value: "0", allowed: "1 or more") }
    try Field.checkASCII(image, "image", 0...Self.maximumImageBytes)
    guard !image.hasPrefix("-"), !image.utf8.contains(UInt8(ascii: " ")) else {
      throw .field("image", value: image, allowed: "a name such as docker.io/pytorch/pytorch:latest")
    }
    try Self.checkValue(command, "command")
    for (index, variable) in environment.enumerated() {
      guard Self.isName(variable.name) else {
        throw .field("a variable's name", value: variable.name, allowed: "letters, digits and _, not first a digit")
      }
      guard index == 0 || environment[index - 1].name.utf8.lexicographicallyPrecedes(variable.name.utf8) else {
        throw .field("a variable's name", value: variable.name, allowed: "each once, ascending")
      }
      try Self.checkValue(variable.value, "the value of \(variable.name)")
    }
    for key in keys { try Field.checkASCII(key, "a key", 1...Self.maximumBytes) }
    try Field.checkASCII(group, "group", 0...Self.maximumGroupBytes)
    try Field.checkASCII(problem, "problem", 0...End.maximumNoteBytes)
    let count = encoded().count
    guard count <= Self.maximumBytes else { throw .tooLong(count, maximum: Self.maximumBytes) }
  }

  /// Whether the setup says the same as another one, whatever their revisions.
  func saysSame(as other: Setup) -> Bool {
    runsSame(as: other) && problem == other.problem && continues == other.continues
      && isUnattended == other.isUnattended
  }

  /// Whether the setup wants the same to run as another one.
  public func runsSame(as other: Setup) -> Bool {
    (image, command, keys, group) == (other.image, other.command, other.keys, other.group)
      && environment == other.environment
  }

  private static func isName(_ name: String) -> Bool {
    guard let first = name.first, !first.isNumber else { return false }
    return name.allSatisfy { $0.isLetterOrDigit || $0 == "_" }
  }

  /// A zero byte would end the text for the system.
  private static func checkValue(_ text: String, _ name: String) throws(DocumentError) {
    guard !text.utf8.contains(0) else { throw .field(name, value: "text with a zero byte", allowed: "any other text") }
  }
}

/// A setup with the renter's signature.
public typealias SignedSetup = Cosigned<Setup>

extension Cosigned<Setup> {
  /// What it says.
  public var setup: Setup { statement }

  /// Checks that this belongs to the sale, and the signature.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(setup.trade)
    try verifySignatures(network: network, node: sale.node)
  }
}
