import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// The state of the node and the network.
extension CommandInterpreter {
  func perform(_ command: InspectionCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .peers: try await peers(text)
    case .classes:
      show(try await network().gpuClasses) { DocumentText.classes($0, colours: colours, width: text.width) }
    }
  }

  private func peers(_ text: DocumentText) async throws -> CommandResult {
    let peers = try await client.call(API.peers)
    let status = peers.isEmpty ? try await client.call(API.status) : nil
    return show(peers) {
      status?.isResting == true ? DocumentText.restingPeers : text.peers($0, unreached: status?.unreached ?? [])
    }
  }
}
