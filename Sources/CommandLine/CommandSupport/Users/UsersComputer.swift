import ArgumentParser
import Files
import Foundation
import NodeAPI
import NodeFiles

/// The computer at which a command was typed. Files, variables and answers reach the command only through this, so nothing
/// that a team's member types can name one of the node's own.
package protocol UsersComputer: Sendable {
  /// The words after `p2pnode`.
  var words: [String] { get }
  /// What the node has said about a member's command; nil on the node's own computer.
  var session: RemoteSession? { get }
  /// Whether a person can answer questions.
  var isInteractive: Bool { get }

  /// Nil unless the stream is a terminal.
  func columns(of stream: Terminal.Stream) -> Int?
  /// Forgets what has been typed or pasted, and not read yet.
  ///
  /// - Returns: whether there was a whole line.
  func discardInput() -> Bool
  /// Nil when the input ends, or `wake` is readable first.
  func readLine(until wake: WakePipe) -> String?
  func read(_ path: UserPath, limit: Int) throws -> [UInt8]
  /// - Parameter words: the values of `--env`. Those without `=` name the variables that are needed.
  func environment(for words: [String]) throws -> [String: String]
  /// Brings a job's outputs, or the files saved from a rental, from the node's computer.
  func download(resultsOf id: String, from source: ResultSource) throws
}

/// What has results, as the API's paths name it.
package enum ResultSource: String, Sendable {
  case jobs, rentals
}

extension UsersComputer {
  /// Whether the user may start the node, and choose its directory.
  package var hasNode: Bool { session == nil }
}

package enum User {
  /// `main` reads this first. The variable is removed, so that no runner inherits it.
  package static let computer: any UsersComputer = {
    guard let value = getenv(RemoteSession.variable) else { return NodesComputer() }
    defer { unsetenv(RemoteSession.variable) }
    do {
      return MembersComputer(try NodeJSON.decode(from: String(cString: value).utf8))
    } catch {
      // Continuing would give the caller the rights of a local user.
      fatalError("\(RemoteSession.variable) cannot be read: \(error)")
    }
  }()
}

/// A file that the user has named. Only a ``UsersComputer`` can open it.
package struct UserPath: ExpressibleByArgument, Sendable {
  package static var defaultCompletionKind: CompletionKind { .file() }

  fileprivate let text: String

  package init(argument: String) { text = argument }

  /// For messages.
  package var quoted: String { "\"\(TerminalText.clean(text))\"" }
}

extension NodesComputer {
  package func read(_ path: UserPath, limit: Int) throws -> [UInt8] { try WholeFile.read(path.text, limit: limit) }
}

extension MembersComputer {
  package func discardInput() -> Bool { false }

  package func read(_ path: UserPath, limit: Int) throws -> [UInt8] {
    guard let text = try ask(ClientRequest(.file, [path.text])) else {
      throw CommandFailure("cannot read \(path.quoted)")
    }
    return Array(text.utf8)
  }
}
