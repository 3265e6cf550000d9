import Market
import NodeCrypto
import Settlement
import Wire

/// What the renter tells its provider: what to run, who may come in, and what is wrong with the machine. Each setup replaces
/// the one before.
public struct Setup: Signable {
  /// The purpose of the renter's signature.
  public static let domain = SigningDomain.setup
  /// The longest encoding in bytes.
  public static let maximumBytes = 16_384
  /// The longest name of an image in bytes.
  public static let maximumImageBytes = 256

  /// A variable of the environment.
  public struct Variable: Hashable, Sendable {
    /// Its name: letters, digits and underscores.
    public let name: String
    /// Its value.
    public let value: String

    /// A variable.
    public init(name: String, value: String) {
      self.name = name
      self.value = value
    }

    fileprivate func encoded() -> [UInt8] {
      var out = CanonicalWriter()
      out.append(1, name.utf8)
      out.append(2, value.utf8)
      return out.encoded
    }

    fileprivate init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
      var reader = CanonicalReader(bytes)
      (name, value) = (reader.string(1), reader.string(2))
      guard reader.isComplete else { throw .notCanonical("Variable", bytes) }
    }
  }

  /// The trade.
  public let trade: TradeID
  /// Counts the setups of the lease, from 1.
  public let revision: UInt64
  /// The image, with its registry and tag; empty for the provider's own.
  public let image: String
  /// The start command for the image's shell; empty for none.
  public let command: String
  /// Variables for the start command and for shells, by ascending names.
  public let environment: [Variable]
  /// The public ssh keys that may come in, as lines of `authorized_keys`.
  public let keys: [String]
  /// What is wrong with the machine, for people; empty when nothing is.
  public let problem: String
  /// The lease whose machine and files this one goes on with; nil for a new start.
  public let continues: TradeID?

  /// A setup with the variables in any order.
  public init(
    trade: TradeID, revision: UInt64, image: String = "", command: String = "", environment: [Variable] = [],
    keys: [String] = [], problem: String = "", continues: TradeID? = nil
  ) {
    self.trade = trade
    self.revision = revision
    self.image = image
    self.command = command
    self.environment = environment.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    self.keys = keys
    self.problem = printable(problem, maximumBytes: End.maximumNoteBytes)
    self.continues = continues
  }

  /// The canonical encoding, which the renter signs.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, trade.bytes)
    out.append(2, revision)
    out.append(3, image.utf8)
    out.append(4, command.utf8)
    for variable in environment { out.append(5, message: variable.encoded()) }
    for key in keys { out.append(6, message: Array(key.utf8)) }
    out.append(7, problem.utf8)
    if let continues { out.append(8, continues.bytes) }
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    var reader = CanonicalReader(bytes)
    let (trade, revision) = (reader.bytes(1), reader.uint64(2))
    (image, command) = (reader.string(3), reader.string(4))
    var (environment, keys): ([Variable], [String]) = ([], [])
    while let variable = reader.message(5) { environment.append(try Variable(variable)) }
    while let key = reader.message(6) { keys.append(String(decoding: key, as: UTF8.self)) }
    problem = reader.string(7)
    let continues = reader.bytes(8)
    guard reader.isComplete else { throw .notCanonical("Setup", bytes) }
    self.trade = try identifier(trade, "trade")
    self.continues = continues.isEmpty ? nil : try identifier(continues, "continues")
    (self.revision, self.environment, self.keys) = (revision, environment, keys)
    try check()
  }

  /// Checks what a person or a node has given.
  public func check() throws(DocumentError) {
    guard revision > 0 else { throw .field("revision", value: "0", allowed: "1 or more") }
    try checkText(image, "image", 0...Self.maximumImageBytes)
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
    for key in keys { try checkText(key, "a key", 1...Self.maximumBytes) }
    try checkText(problem, "problem", 0...End.maximumNoteBytes)
    let count = encoded().count
    guard count <= Self.maximumBytes else { throw .tooLong(count, maximum: Self.maximumBytes) }
  }

  /// Whether the setup says the same as another one, whatever their revisions.
  func saysSame(as other: Setup) -> Bool {
    runsSame(as: other) && problem == other.problem && continues == other.continues
  }

  /// Whether the setup wants the same to run as another one.
  public func runsSame(as other: Setup) -> Bool {
    (image, command, keys) == (other.image, other.command, other.keys) && environment == other.environment
  }

  private static func isName(_ name: String) -> Bool {
    guard let first = name.utf8.first, !(UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first) else { return false }
    return name.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "_"),
        UInt8(ascii: "0")...UInt8(ascii: "9"):
        true
      default: false
      }
    }
  }

  /// A zero byte would end the text for the system.
  private static func checkValue(_ text: String, _ name: String) throws(DocumentError) {
    guard !text.utf8.contains(0) else { throw .field(name, value: "text with a zero byte", allowed: "any other text") }
  }
}

/// A setup with the renter's signature.
public struct SignedSetup: Sendable {
  /// What it says.
  public let setup: Setup
  /// The renter's signature over it.
  public let signature: Signature
  private let bytes: [UInt8]

  /// A setup that the renter signs.
  public init(_ setup: Setup, by renter: Identity, network: NetworkID) {
    self.setup = setup
    bytes = setup.encoded()
    signature = renter.sign(bytes, domain: .setup, network: network)
  }

  /// Checks that this belongs to the sale, and the signature.
  ///
  /// Complexity: an Ed25519 verification.
  public func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(setup.trade)
    try sale.check(signature, of: .renter, over: setup, network: network)
  }

  func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, bytes)
    out.append(2, signature.bytes)
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (setup, signature) = (reader.bytes(1), reader.bytes(2))
    guard reader.isComplete else { throw .notCanonical("SignedSetup", bytes) }
    self.setup = try Setup(setup)
    self.bytes = Array(setup)
    self.signature = try Leases.signature(signature, "renter_signature")
  }
}

// Texts that look the same can be different bytes, so the bytes are compared.
extension SignedSetup: Hashable, Comparable {
  /// Whether the bytes are the same.
  public static func == (left: SignedSetup, right: SignedSetup) -> Bool {
    left.bytes == right.bytes && left.signature == right.signature
  }

  /// Adds the bytes.
  public func hash(into hasher: inout Hasher) { hasher.combine(bytes) }

  /// The order in which setups of one lease count: the later one.
  public static func < (left: SignedSetup, right: SignedSetup) -> Bool {
    if left.setup.revision != right.setup.revision { return left.setup.revision < right.setup.revision }
    return left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}
