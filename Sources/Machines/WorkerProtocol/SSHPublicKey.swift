import Foundation
import Market

/// A public key for ssh, as a line of `authorized_keys` or of a `.pub` file holds it.
public struct SSHPublicKey: Hashable, Sendable {
  /// The kinds of keys that an ssh server of a lease takes.
  public static let kinds = [
    "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa",
    "sk-ssh-ed25519@openssh.com", "sk-ecdsa-sha2-nistp256@openssh.com",
  ]
  /// The longest line in bytes: that of an RSA key of 16,384 bits.
  public static let maximumBytes = 4096
  /// What a line looks like, for messages.
  public static let allowed = "a line such as \"ssh-ed25519 AAAAC3… name\""

  /// The line, with single blanks and without a line break.
  public let line: String
  /// The kind and the key, without the comment: what tells two keys apart.
  public let key: String

  /// Reads a line; nil when it is not a key, or has options before it.
  ///
  /// The key begins with its kind (RFC 4253, section 6.6), which a line that was cut or mixed up does not show.
  public init?(_ text: String) {
    guard text.utf8.count <= Self.maximumBytes, !text.unicodeScalars.contains(where: \.isUnprintable) else {
      return nil
    }
    let words = text.split(separator: " ", omittingEmptySubsequences: true).map(String.init)
    guard words.count >= 2, Self.kinds.contains(words[0]), let blob = Data(base64Encoded: words[1]) else { return nil }
    let kind = Array(words[0].utf8)
    guard blob.starts(with: [0, 0, 0, UInt8(kind.count)] + kind), Self.isWhole(blob) else { return nil }
    line = words.joined(separator: " ")
    key = words[0] + " " + words[1]
  }

  /// Whether a key is a row of at least two parts, each behind its length in 4 bytes.
  private static func isWhole(_ blob: Data) -> Bool {
    var (rest, count) = (blob[...], 0)
    while rest.count >= 4 {
      let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      guard rest.count - 4 >= length else { return false }
      rest = rest.dropFirst(4 + length)
      count += 1
    }
    return rest.isEmpty && count > 1
  }
}
