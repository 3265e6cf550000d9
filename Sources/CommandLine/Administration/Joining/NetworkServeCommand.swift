import ArgumentParser
import CommandSupport
import Foundation
import NodeFiles

/// `p2pnode network serve`: runs a market's server as a service.
struct NetworkServeCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
    commandName: "serve", abstract: "Keep this node running as a service, so that others can join through it.",
    discussion: """
      The node keeps running after you log out. With the Debian package and systemd, it also starts after a reboot. \
      The same node can sell GPUs with `p2pnode provide`.

      Example: sudo p2pnode network serve
      """)

  @Flag(help: "Stop the service, unless the node also sells GPUs.") var undo = false
  @OptionGroup var data: DataOption
  @OptionGroup var passphrase: PassphraseOption

  func perform() async throws {
    guard geteuid() == 0 else { throw CommandFailure("only root can manage services. Run this command with sudo.") }
    let node = try ProviderNode.find(named: data.named)
    if undo {
      try await stopServing(node)
    } else {
      try await serve(node)
    }
  }

  private func serve(_ node: ProviderNode) async throws {
    let services = try node.services(worker: nil)
    // Marked first, so that --undo also removes a service that has failed to start.
    try node.markAsServing()
    try await services.start(with: [:], passphrase: passphrase.source)
    try Terminal.say(
      """
      Your node is serving the market.

      \(services.advice)

        Invitation    \(node.command("network invite"))
        Stop serving  sudo p2pnode network serve --undo
      """)
  }

  private func stopServing(_ node: ProviderNode) async throws {
    guard node.isServing else {
      return try Terminal.say("This node was not set up with `p2pnode network serve`, so there is nothing to undo.")
    }
    if try node.isProviding {
      try node.unmarkAsServing()
      try Terminal.say(
        "Serving is undone. The node keeps running for its worker until `sudo p2pnode provide --undo` has finished.")
    } else {
      try await node.services(worker: nil).removeNode()
      try node.unmarkAsServing()
      try Terminal.say("The node is stopped. Its key and records remain in \(node.directory.path).")
    }
  }
}
