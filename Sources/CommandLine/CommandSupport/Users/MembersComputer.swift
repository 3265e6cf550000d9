import Foundation
import NodeAPI
import NodeFiles

/// The computer of a team's member, whose client the node asks.
package struct MembersComputer: UsersComputer {
  package let member: RemoteSession

  package init(_ session: RemoteSession) { member = session }

  package var words: [String] { member.request.words }
  package var session: RemoteSession? { member }
  package var isInteractive: Bool { member.request.isInteractive }

  /// Waits until the client has done something, and returns its answer.
  @discardableResult
  package func ask(_ request: ClientRequest) throws -> String? {
    let socket = FileHandle(fileDescriptor: RemoteSession.descriptor)
    try socket.write(contentsOf: NodeJSON.encode(request) + [UInt8(ascii: "\n")])
    var line = Data()
    while line.last != UInt8(ascii: "\n") {
      let piece = socket.availableData
      guard !piece.isEmpty else { throw CommandFailure("the node has stopped") }
      line += piece
    }
    return try NodeJSON.decode(RemoteSession.Answer.self, from: line).text
  }

  package func columns(of stream: Terminal.Stream) -> Int? { member.request.columns }

  package func readLine(until wake: WakePipe) -> String? { try? ask(ClientRequest(.line)) }

  package func environment(for words: [String]) throws -> [String: String] {
    var variables: [String: String] = [:]
    for name in words where !name.contains("=") { variables[name] = try ask(ClientRequest(.variable, [name])) }
    return variables
  }

  package func download(resultsOf id: String, from source: ResultSource) throws {
    try ask(ClientRequest(.download, [id, source.rawValue]))
  }
}
