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
    let status = try await client.call(API.status)
    return show(peers) { peers in
      guard !peers.isEmpty || !status.isResting else { return DocumentText.restingPeers }
      return text.peers(peers, unreached: status.unreached ?? [], conflicts: status.versionConflicts ?? [])
    }
  }
}
