import ArgumentParser
import Files
import Foundation
import NodeAPI
import NodeCrypto
import NodeFiles
import SystemPackage

/// Where the identity's passphrase comes from: a file, the environment or a prompt. It is never an argument, because
/// other users of the machine can see those.
package enum PassphraseSource: Equatable, Sendable {
  /// The content of the file at the path.
  case file(String)
  /// The variable ``variable``.
  case environment(String)
  /// A prompt on the terminal.
  case prompt

  /// The name of the environment variable.
  static let variable = "P2PNODE_PASSPHRASE"

  private static let promptAttempts = 3

  /// The variable, if this process has got it. The process takes it out of its environment when it starts: a program
  /// that it runs, such as a browser, must not get the passphrase.
  package static let inherited: [String: String] = {
    guard let value = getenv(variable) else { return [:] }
    defer { unsetenv(variable) }
    return [variable: String(cString: value)]
  }()

  /// The file on the command line, else the variable, else the terminal.
  init(file: String?, environment: [String: String] = inherited) {
    if let file {
      self = .file(file)
    } else if let passphrase = environment[Self.variable] {
      self = .environment(passphrase)
    } else {
      self = .prompt
    }
  }

  /// Reads the passphrase.
  ///
  /// - Parameter isNew: whether the prompt asks twice, because a typing error would make a new identity unusable.
  package func read(isNew: Bool) throws(PassphraseError) -> SecretBytes {
    switch self {
    case .file(let path):
      var line = PlainText.utf8(try Self.read(file: path))
      return try Self.secret(line: &line, from: path)
    case .environment(let text):
      var bytes = Array(text.utf8)
      return try Self.secret(&bytes, from: "the variable \(Self.variable)")
    case .prompt:
      var first = try PassphrasePrompt.read(isNew ? "Choose a passphrase for your node's key: " : "Passphrase: ")
      let passphrase = try Self.secret(&first, from: "what was typed")
      guard isNew else { return passphrase }
      var second = try PassphrasePrompt.read("Repeat the passphrase: ")
      let again = try Self.secret(&second, from: "what was typed")
      guard passphrase.hasSameBytes(as: again) else { throw .notRepeated }
      return passphrase
    }
  }

  /// Reads the passphrase of the identity in `directory`.
  package func read(opening directory: DataDirectory) throws(PassphraseError) -> SecretBytes {
    guard case .file(let path) = self else { return try read(isNew: false) }
    var bytes = try Self.read(file: path)
    var line = PlainText.utf8(bytes)
    guard line != bytes else { return try Self.secret(line: &bytes, from: path) }
    let passphrase = try Self.secret(line: &line, from: path)
    if (try? IdentityFile.load(fromDirectory: directory.path, passphrase: passphrase)) != nil { return passphrase }
    // An earlier version took the file's bytes as they are, and may have made the identity with them.
    return try Self.secret(line: &bytes, from: path)
  }

  /// Reads the passphrase of the identity in `directory`, and checks it. At a prompt, a wrong one can be typed again.
  ///
  /// - Parameters:
  ///   - owner: whose identity it is, if that is not this process's user.
  ///   - first: what has been read already, and counts as the first attempt.
  package func readVerified(
    opening directory: DataDirectory, as owner: SystemAccount? = nil, first: SecretBytes? = nil
  ) throws -> SecretBytes {
    var attemptsLeft = self == .prompt ? Self.promptAttempts : 1
    var untried = first
    while true {
      let passphrase = try untried.take() ?? read(opening: directory)
      let load = { try IdentityFile.load(fromDirectory: directory.path, passphrase: passphrase) }
      attemptsLeft -= 1
      do {
        _ = try owner?.acting(load) ?? load()
        return passphrase
      } catch IdentityFileError.wrongPassphrase where attemptsLeft > 0 {
        Terminal.write("That passphrase is wrong. Try again.", to: .error)
      }
    }
  }

  private static func read(file path: String) throws(PassphraseError) -> [UInt8] {
    let file: FileDescriptor
    do { file = try FileDescriptor(opening: path) } catch { throw .file(error) }
    defer { file.release() }
    guard let status = try? file.stat() else { throw .file(.unreadable(path: path, errno: errno)) }
    let mode = status.permissions.rawValue & 0o777
    // A pipe may have any mode, because only the processes that have it open can read it.
    guard status.type != .regular || mode & 0o077 == 0 else { throw .tooPermissive(path: path, mode: mode) }

    do {
      // In UTF-16, with a byte-order mark and a line break, the longest passphrase takes six bytes more than twice its
      // length.
      return try WholeFile.read(
        file, path: path, limit: 2 * IdentityFile.passphraseByteCounts.upperBound + 6)
    } catch {
      throw .file(error)
    }
  }

  /// The passphrase in a line, without the line break at its end.
  private static func secret(line: inout [UInt8], from source: String) throws(PassphraseError) -> SecretBytes {
    if line.last == 0x0A { line.removeLast() }
    if line.last == 0x0D { line.removeLast() }
    return try secret(&line, from: source)
  }

  private static func secret(_ bytes: inout [UInt8], from source: String) throws(PassphraseError) -> SecretBytes {
    let allowed = IdentityFile.passphraseByteCounts
    guard allowed.contains(bytes.count) else {
      throw .length(source: source, byteCount: bytes.count, allowed: allowed)
    }
    return SecretBytes(moving: &bytes)
  }
}

extension SecretBytes {
  func hasSameBytes(as other: SecretBytes) -> Bool {
    withBytes { left in other.withBytes { right in left.elementsEqual(right) } }
  }
}

/// Why there is no passphrase.
package enum PassphraseError: Error, Equatable, CustomStringConvertible {
  /// The file was not read.
  case file(FileError)
  /// Other users may read the file.
  case tooPermissive(path: String, mode: UInt32)
  /// The passphrase is empty or too long.
  case length(source: String, byteCount: Int, allowed: ClosedRange<Int>)
  /// The two typed passphrases differ.
  case notRepeated
  /// There is no terminal to ask on.
  case noTerminal
  /// The terminal belongs to another job.
  case background
  /// The prompt was cancelled.
  case cancelled

  package var description: String {
    switch self {
    case .file(let error): "passphrase file: \(error)"
    case .tooPermissive(let path, let mode):
      "the passphrase file \(path) has mode \(String(mode, radix: 8)), so other users can read it. "
        + "Run: chmod 600 \(path.shellWord)"
    case .length(let source, let byteCount, let allowed):
      "the passphrase from \(source) has \(byteCount) bytes; allowed: \(allowed.lowerBound) to \(allowed.upperBound)"
    case .notRepeated: "the two passphrases do not match"
    case .noTerminal:
      "there is no terminal to ask for the passphrase. Use --passphrase-file FILE, or set "
        + PassphraseSource.variable
    case .background:
      "a background job cannot ask for the passphrase. Use --passphrase-file FILE, or set "
        + PassphraseSource.variable
    case .cancelled: "no passphrase was given"
    }
  }
}

/// `--passphrase-file FILE`.
package struct PassphraseOption: ParsableArguments {
  @Option(
    name: .customLong("passphrase-file"),
    help: ArgumentHelp(
      "A file that holds the identity's passphrase (default: $P2PNODE_PASSPHRASE, or a prompt).", valueName: "file"),
    completion: .file())
  var file: String?

  package init() {}

  /// Where the passphrase comes from.
  package var source: PassphraseSource { PassphraseSource(file: file) }
}
