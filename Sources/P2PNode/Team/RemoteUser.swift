import ArgumentParser
import Files
import Foundation
import NodeAPI
import NodeFiles

/// The person at another computer for whom the node runs this process.
///
/// Such a command takes files and variables only from that computer, so nothing that the person types names one of the
/// node's own.
struct RemoteUser: Sendable {
  /// The commands that have been checked for that. Each also has to obey ``InheritedToken``.
  private static let commands: Set<String> = [
    "book", "classes", "end", "extend", "jobs", "launch", "lease", "leases", "open", "quote", "rent", "ssh",
    "templates",
  ]

  /// Nil for a command that was typed on this computer. The variable is removed, so that no runner inherits it.
  static let current: RemoteUser? = {
    guard let value = getenv(RemoteSession.variable) else { return nil }
    defer { unsetenv(RemoteSession.variable) }
    do {
      return RemoteUser(session: try NodeJSON.decode(from: String(cString: value).utf8))
    } catch {
      // Continuing would give the caller the rights of a local user.
      fatalError("\(RemoteSession.variable) cannot be read: \(error)")
    }
  }()

  let session: RemoteSession

  static func mayRun(_ command: any ParsableCommand) -> Bool {
    if let job = command as? JobCommand { return job.action != .run }
    return command is TokenCommand.List || commands.contains(type(of: command).configuration.commandName ?? "")
  }

  /// Waits until the client has done something, and returns its answer.
  @discardableResult
  func ask(_ request: ClientRequest) throws -> String? {
    let socket = FileHandle(fileDescriptor: RemoteSession.descriptor)
    try socket.write(contentsOf: NodeJSON.encode(request) + [UInt8(ascii: "\n")])
    var line = Data()
    while line.last != UInt8(ascii: "\n") {
      let piece = socket.availableData
      guard !piece.isEmpty else { throw JobError("the node has stopped") }
      line += piece
    }
    return try NodeJSON.decode(RemoteSession.Answer.self, from: line).text
  }
}

/// The files and variables of the computer at which the command was typed.
enum UsersComputer {
  static func read(_ path: String, limit: Int) throws -> [UInt8] {
    guard let remote = RemoteUser.current else { return try WholeFile.read(path, limit: limit) }
    guard let text = try remote.ask(ClientRequest(.file, [path])) else { throw JobError("cannot read \(path)") }
    return Array(text.utf8)
  }

  /// - Parameter words: the values of `--env`. Those without `=` name the variables that are needed.
  static func environment(for words: [String]) throws -> [String: String] {
    guard let remote = RemoteUser.current else {
      return ProcessInfo.processInfo.environment.merging(InheritedToken.asVariable) { own, _ in own }
    }
    var variables: [String: String] = [:]
    for name in words where !name.contains("=") { variables[name] = try remote.ask(ClientRequest(.variable, [name])) }
    return variables
  }
}
