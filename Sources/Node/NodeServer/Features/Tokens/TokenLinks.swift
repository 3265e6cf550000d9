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
    return AccessFile(path: directory.accessFile)?.address
  }
}
