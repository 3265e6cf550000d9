import NodeAPI
import NodeClient
import NodeServer

/// Offers to open the node's port on the router. `--yes` is no consent to that.
struct PortQuestion {
  /// Longer than a dial-back, or a request to the router, takes to fail.
  private static let longestWait = Duration.seconds(12)

  let node: ProviderNode
  let dialog: SetupDialog

  func run() async throws {
    if try node.statedSettings()[PortMappingSettings.name] == nil, !dialog.acceptsDefaults { try await ask() }
    // The owner may have turned UPnP on since the node last asked.
    if try await node.client.call(API.status).reachability?.portMapping?.problem != nil { try await node.reload() }
    let status = try await status { $0.reachability?.portMapping != PortMappingDocument() }
    guard let mapping = status.reachability?.portMapping else { return }
    let fallback = mapping.problem == nil ? "" : " Renters can still reach you with the help of a relay."
    dialog.say("Port mapping: \(mapping.text).\(fallback)")
  }

  private func ask() async throws {
    let status = try await status { $0.peers == 0 || $0.reachability?.state != .unknown }
    guard status.reachability?.state == .unreachable else { return }
    dialog.say(
      "Other nodes cannot connect to this machine, so some renters will need a relay, which is slower and limited. "
        + "Your router may be able to open the node's port to the internet, by UPnP or NAT-PMP. Your node then also "
        + "relays for others, unless you set relay.enabled to false.")
    let isWanted = await dialog.confirm("Ask your router to open the port?")
    try node.save([PortMappingSettings.name: "\(isWanted)"])
    try await node.reload()
  }

  private func status(until isSettled: (StatusDocument) -> Bool) async throws -> StatusDocument {
    let deadline = ContinuousClock.now + Self.longestWait
    while true {
      let status = try await node.client.call(API.status)
      if isSettled(status) || ContinuousClock.now >= deadline { return status }
      try await Task.sleep(for: .milliseconds(250))
    }
  }
}
