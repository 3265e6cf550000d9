/// Why a node does not start.
package enum NodeStartError: Error, CustomStringConvertible {
  /// Another node on this machine runs with the same key.
  case keyInUse(path: String)
  /// The socket of the API cannot be made.
  case socket(path: String, why: String)
  /// The API cannot listen over TCP.
  case http(address: String, why: String)
  /// Other machines can reach the API's address, and the setting that allows it is missing.
  case remoteHTTP(String)

  package var description: String {
    switch self {
    case .keyInUse(let path):
      "a node with the same key is already running in \(path), so this directory is a copy. The market treats two "
        + "nodes with one key as fraud. Use the running node, or create a new one with: p2pnode init"
    case .socket(let path, let why): "cannot use the API socket \(path): \(why)"
    case .http(let address, let why):
      "cannot listen on --http \(address): \(why). Choose a free address on this machine"
    case .remoteHTTP(let address):
      "--http \(address) is reachable from other machines, but the API is not encrypted. Use a loopback address such "
        + "as 127.0.0.1:8080, or add --http-allow-remote and put the node behind a proxy that encrypts"
    }
  }
}
