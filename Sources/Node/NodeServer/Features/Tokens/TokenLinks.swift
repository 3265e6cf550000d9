import NodeAPI
import NodeFiles

/// Makes the links with which a token's holder logs in from another computer.
struct TokenLinks: Sendable {
  /// The names under which the node's listener is reached.
  let names: [HostPort]
  let directory: DataDirectory

  /// The secret is in the link's fragment, which no client sends to a server or a proxy.
  func revealing(_ secret: String, in token: TokenDocument) -> TokenDocument {
    var revealed = token
    revealed.secret = secret
    revealed.link = address.map { "\($0)/#token=\(secret)" }
    return revealed
  }

  private var address: String? {
    if let proxy = names.first(where: { $0.port == 443 }) {
      return "https://" + proxy.description.dropLast(":443".count)
    }
    let own = AccessFile(path: directory.accessFile)?.address
    // A name with another port than the listener's is a proxy's.
    let proxy = names.first {
      ![0, 80].contains($0.port) && own?.hasSuffix(":\($0.port)") != true && $0.host != "localhost"
    }
    return proxy.map { "https://\($0)" } ?? own
  }
}
