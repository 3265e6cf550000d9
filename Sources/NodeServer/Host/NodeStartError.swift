import NodeAPI

/// Why a node does not start.
package enum NodeStartError: Error, CustomStringConvertible {
  /// There is no node in the directory.
  case noNode(String)
  /// Another node on this machine runs with the same key.
  case keyInUse(path: String)
  /// The socket of the API cannot be made.
  case socket(path: String, why: String)
  /// The API cannot listen over TCP.
  case http(address: String, why: String)
  /// Other machines can reach the API's address, and the setting that allows it is missing.
  case remoteHTTP(String)
  /// A file that nobody else may read cannot be written.
  case privateFile(path: String, why: String)
  /// The variable that limits the GPU catalogue is not a number.
  case catalogueSize(String)

  package var description: String {
    switch self {
    case .noNode(let path):
      "\(path) holds no node; make one with: p2pnode join INVITATION --data \(path.shellWord)"
    case .keyInUse(let path):
      "a node with this key runs already, on \(path): this directory is a copy. Two nodes with one key are taken for a "
        + "fraud. Use that one, or make another node with: p2pnode init"
    case .socket(let path, let why): "the API's socket \(path): \(why)"
    case .http(let address, let why): "--http is \(address): \(why); allowed: a free address of this machine"
    case .remoteHTTP(let address):
      "--http is \(address), which other machines reach, and the API is not encrypted; allowed: an address of this machine "
        + "alone, such as 127.0.0.1:8080, or --http-allow-remote as well, behind something that encrypts"
    case .catalogueSize(let text): "P2PNODE_CATALOGUE_SIZE is \"\(text)\"; allowed: a whole number from 1"
    case .privateFile(let path, let why): "writing \(path): \(why)"
    }
  }
}
