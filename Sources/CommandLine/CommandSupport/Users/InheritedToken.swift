import Foundation
import NodeAPI
import NodeClient
import NodeFiles

/// The API token in `P2PNODE_TOKEN`. Every command either obeys it or refuses to run.
package enum InheritedToken {
  static let variable: String = "P2PNODE_TOKEN"

  /// The variable is removed, so that a node or a runner that this process starts does not take it for its own.
  package static let secret: String? = {
    guard let value = getenv(variable) else { return nil }
    defer { unsetenv(variable) }
    return String(cString: value).trimmingCharacters(in: .whitespacesAndNewlines)
  }()

  /// For a task that is given the variable with `--env`.
  static var asVariable: [String: String] { secret.map { [variable: $0] } ?? [:] }
}

extension NodeClient {
  /// A client with the rights of the command's user: those of ``InheritedToken``, or else the owner's.
  package init(forUserOf directory: DataDirectory) {
    self.init(dataDirectory: directory.path)
    token = InheritedToken.secret
  }

  /// The token under which it asks; nil for the owner.
  package func ownToken() async throws -> TokenDocument? {
    guard token != nil else { return nil }
    return try await call(API.tokens).first
  }
}
