/// Why an identity file was not written or not read.
public enum IdentityFileError: Error, Equatable, Sendable {
  /// There is an identity already; it is never overwritten.
  case alreadyExists(path: String)
  /// There is no such file or directory.
  case notFound(path: String)
  /// The path names a symbolic link, a directory or something else that is not a regular file.
  case notRegularFile(path: String)
  /// Others than the owner have rights to the file or directory.
  case tooPermissive(path: String, mode: UInt32, allowed: UInt32)
  /// The file or directory belongs to another user.
  case foreignOwner(path: String, userID: UInt32, allowed: UInt32)
  /// The file was cut or extended.
  case wrongLength(byteCount: Int, expected: Int)
  /// The file does not begin with the format's name.
  case unknownFormat
  /// The file's bytes do not fit its checksum.
  case damaged
  /// The key derivation would cost more or less than is allowed.
  case costOutOfRange(passes: UInt32, memoryByteCount: UInt64)
  /// The passphrase is empty or too long.
  case passphraseLength(byteCount: Int, allowed: ClosedRange<Int>)
  /// The passphrase does not open the file.
  case wrongPassphrase
  /// The seed in the file is not that of the public key in the file.
  case publicKeyMismatch(found: NodeID, expected: NodeID)
  /// The key derivation did not get its memory.
  case outOfMemory(byteCount: UInt64)
  /// A system call failed.
  case system(call: String, path: String, errno: Int32)
}

extension IdentityFileError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .alreadyExists(let path):
      "\(path) already exists; overwriting it would destroy the identity in it"
    case .notFound(let path):
      "\(path) does not exist"
    case .notRegularFile(let path):
      "\(path) must be a regular file, not a link or a special file"
    case .tooPermissive(let path, let mode, let allowed):
      "\(path) has mode \(Self.octal(mode)), so other users can access it. Fix it with: chmod \(Self.octal(allowed)) "
        + "\(path)"
    case .foreignOwner(let path, let userID, let allowed):
      "\(path) belongs to user \(userID), but this process runs as user \(allowed)"
    case .wrongLength(let byteCount, let expected):
      "the identity file has \(byteCount) bytes instead of \(expected)"
    case .unknownFormat:
      "this is not an identity file in the format \(IdentityFile.formatName)"
    case .damaged:
      "the identity file is damaged: its checksum does not match; restore it from a backup"
    case .costOutOfRange(let passes, let memoryByteCount):
      "the key derivation uses \(passes) passes over \(memoryByteCount) bytes; allowed: "
        + "\(IdentityFile.Cost.passesRange) passes over \(IdentityFile.Cost.memoryByteCountRange) bytes"
    case .passphraseLength(let byteCount, let allowed):
      "the passphrase has \(byteCount) bytes; allowed: \(allowed)"
    case .wrongPassphrase:
      "wrong passphrase for the identity file"
    case .publicKeyMismatch(let found, let expected):
      "the identity file is labelled \(expected) but contains the key of \(found)"
    case .outOfMemory(let byteCount):
      "not enough memory: the key derivation needs \(byteCount) bytes"
    case .system(let call, let path, let errno):
      "\(call) failed on \(path) (errno \(errno))"
    }
  }

  private static func octal(_ mode: UInt32) -> String {
    let digits = String(mode, radix: 8)
    return String(repeating: "0", count: max(0, 4 - digits.count)) + digits
  }
}
