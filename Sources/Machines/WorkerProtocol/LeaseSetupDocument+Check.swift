import Market

extension LeaseSetupDocument {
  /// The longest name of an image in bytes.
  public static let maximumImageBytes = 255
  /// The longest start command in bytes.
  public static let maximumCommandBytes = 16 << 10
  /// The most variables.
  public static let maximumVariables = 256
  /// The longest name of a variable in bytes.
  public static let maximumNameBytes = 128
  /// The longest value of a variable in bytes.
  public static let maximumValueBytes = 16 << 10
  /// The longest name of a group in bytes.
  public static let maximumGroupBytes = 63
  /// The most keys.
  public static let maximumKeys = 64

  /// Checks what a renter wants to run.
  ///
  /// - Throws: ``LeaseSetupError`` with the first value that is not allowed.
  public func check() throws(LeaseSetupError) {
    if let image, !image.isPlainName || image.utf8.count > Self.maximumImageBytes { throw .image(image) }
    if let command, !Self.isText(command, 1...Self.maximumCommandBytes) {
      throw .command(byteCount: command.utf8.count)
    }
    if let group, !Self.isGroup(group) { throw .group(group) }
    let environment = environment ?? [:]
    guard environment.count <= Self.maximumVariables else { throw .tooMany("variables", environment.count) }
    for (name, value) in environment.sorted(by: { $0.key < $1.key }) {
      guard Self.isVariable(name) else { throw .variable(name) }
      guard Self.isText(value, 0...Self.maximumValueBytes) else { throw .value(of: name, byteCount: value.utf8.count) }
    }
    guard keys.count <= Self.maximumKeys else { throw .tooMany("keys", keys.count) }
    for key in keys where SSHPublicKey(key) == nil { throw .key(key) }
  }

  private static func isGroup(_ name: String) -> Bool {
    (1...maximumGroupBytes).contains(name.utf8.count) && name.allSatisfy { $0.isLetterOrDigit || $0 == "-" }
  }

  private static func isVariable(_ name: String) -> Bool {
    (1...maximumNameBytes).contains(name.utf8.count) && name.first?.isNumber == false
      && name.allSatisfy { $0.isLetterOrDigit || $0 == "_" }
  }

  /// Whether a process can get the text as an argument.
  private static func isText(_ text: String, _ allowed: ClosedRange<Int>) -> Bool {
    allowed.contains(text.utf8.count) && !text.utf8.contains(0)
  }
}

/// Why a lease cannot run what its renter wants.
public enum LeaseSetupError: Error, Equatable, Sendable {
  /// The image's name is not one.
  case image(String)
  /// The start command is empty or too long, or contains a zero byte.
  case command(byteCount: Int)
  /// The name of a variable is not one.
  case variable(String)
  /// The value of a variable is too long, or contains a zero byte.
  case value(of: String, byteCount: Int)
  /// The name of the group is not one.
  case group(String)
  /// The line is not a public key.
  case key(String)
  /// There are too many of something.
  case tooMany(String, Int)
}

extension LeaseSetupError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .image(let name):
      "image is \"\(name.excerpt)\"; allowed: a name such as docker.io/pytorch/pytorch:latest, at most "
        + "\(LeaseSetupDocument.maximumImageBytes) letters, digits and . _ - / : @"
    case .command(let count):
      "command is \(count) bytes long; allowed: 1 to \(LeaseSetupDocument.maximumCommandBytes), without NUL bytes"
    case .variable(let name):
      "an environment variable is named \"\(name.excerpt)\"; allowed: at most \(LeaseSetupDocument.maximumNameBytes) "
        + "letters, digits and _, not starting with a digit"
    case .value(let name, let count):
      "the environment variable \(name) is \(count) bytes long; allowed: at most "
        + "\(LeaseSetupDocument.maximumValueBytes), without NUL bytes"
    case .group(let name):
      "group is \"\(name.excerpt)\"; allowed: 1 to \(LeaseSetupDocument.maximumGroupBytes) letters, digits and hyphens"
    case .key(let line): "\"\(line.excerpt)\" in keys is not an SSH public key; use \(SSHPublicKey.allowed)"
    case .tooMany(let what, let count):
      "there are \(count) \(what); allowed: at most "
        + "\(what == "keys" ? LeaseSetupDocument.maximumKeys : LeaseSetupDocument.maximumVariables)"
    }
  }
}
