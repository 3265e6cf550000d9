import ArgumentParser
import Files
import Foundation
import NodeAPI
import NodeFiles
import TaskFiles

/// The computer at which a command was typed. Files, variables and answers reach the command only through this, so nothing
/// that a team's member types can name one of the node's own.
protocol UsersComputer: Sendable {
  /// The words after `p2pnode`.
  var words: [String] { get }
  /// What the node has said about a member's command; nil on the node's own computer.
  var session: RemoteSession? { get }
  /// Whether a person can answer questions.
  var isInteractive: Bool { get }

  /// Nil unless the stream is a terminal.
  func columns(of stream: Terminal.Stream) -> Int?
  /// Nil when the input ends, or `wake` is readable first.
  func readLine(until wake: WakePipe) -> String?
  func read(_ path: UserPath, limit: Int) throws -> [UInt8]
  /// - Parameter words: the values of `--env`. Those without `=` name the variables that are needed.
  func environment(for words: [String]) throws -> [String: String]
  /// Brings a task's sources to the node's computer, and makes its mounts lead there.
  ///
  /// - Returns: nil if they are there already.
  func upload(_ file: inout TaskFile, variables: [String: String], to directory: DataDirectory) throws -> Upload?
  /// Brings a job's outputs from the node's computer.
  func download(resultsOf job: String) throws

  /// Runs `ssh` with the user's words, and exits with its status.
  ///
  /// - Parameter advice: a sentence for a new shell to show.
  func logIn(to lease: LeaseDocument, _ words: [String], advice: String?, _ hosts: SSHHosts) async throws -> Never
  func open(_ tunnel: ToolTunnel) async throws
}

extension UsersComputer {
  /// Whether the user may start the node, and choose its directory.
  var hasNode: Bool { session == nil }
}

enum User {
  /// `main` reads this first. The variable is removed, so that no runner inherits it.
  static let computer: any UsersComputer = {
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
struct UserPath: ExpressibleByArgument, Sendable {
  static var defaultCompletionKind: CompletionKind { .file() }

  fileprivate let text: String

  init(argument: String) { text = argument }

  /// For messages.
  var quoted: String { "\"\(TerminalText.clean(text))\"" }
}

extension NodesComputer {
  func read(_ path: UserPath, limit: Int) throws -> [UInt8] { try WholeFile.read(path.text, limit: limit) }
}

extension MembersComputer {
  func read(_ path: UserPath, limit: Int) throws -> [UInt8] {
    guard let text = try ask(ClientRequest(.file, [path.text])) else {
      throw CommandFailure("cannot read \(path.quoted)")
    }
    return Array(text.utf8)
  }
}
