import CommandSupport
import Foundation
import NodeCrypto

/// The secret that a service's clients send. Only its hash is stored.
struct ServiceKey {
  static let variable = "P2PNODE_SERVICE_KEY"

  let text: String

  static func random() -> ServiceKey { ServiceKey(text: "p2ps_" + Hex.encode(Sodium.randomBytes(count: 24))) }

  /// The key that the owner has chosen; nil if there is none.
  static func stated() throws(CommandFailure) -> ServiceKey? {
    guard let text = ProcessInfo.processInfo.environment[variable] else { return nil }
    guard text.wholeMatch(of: /[!-~]{16,256}/) != nil else {
      throw CommandFailure("\(variable) must have 16 to 256 ASCII characters, and no spaces")
    }
    return ServiceKey(text: text)
  }

  var hash: String { (Blake2b.hash(Array(text.utf8)) as Digest).hex }
}
