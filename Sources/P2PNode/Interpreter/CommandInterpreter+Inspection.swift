import NodeAPI
import NodeClient

/// The state of the node and the network.
extension CommandInterpreter {
  func perform(_ command: InspectionCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .why(let id): show(try await client.why(id), text.why)
    case .record(let node): show(try await client.record(node), text.record)
    case .proofs: show(try await client.proofs(), text.proofs)
    case .brokenLeases(let node): show(try await client.call(.brokenLeases(of: node)), text.brokenLeases)
    case .peers: try await peers(text)
    case .ping(let targets): try await ping(targets, text)
    case .status: show(try await client.status(), text.status)
    case .testNotice: show(try await client.call(.testNotice())) { _ in "The notify command accepted the test notice." }
    case .classes:
      show(try await network().gpuClasses) { DocumentText.classes($0, colours: colours, width: text.width) }
    }
  }

  private func ping(_ targets: [String], _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let pings = try await client.call(.ping(targets))
    var result = show(pings, text.pings)
    result.isSuccess = pings.allSatisfy { $0.path != .unreachable }
    return result
  }

  private func peers(_ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let peers = try await client.peers()
    let unreached = peers.isEmpty ? try await client.status().unreached ?? [] : []
    return show(peers) { text.peers($0, unreached: unreached) }
  }
}
