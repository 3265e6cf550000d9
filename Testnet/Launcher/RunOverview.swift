import NodeAPI
import NodeProcesses

/// Where everything is, for the person at the terminal.
struct RunOverview {
  let run: TestnetRun
  let entrance: LoopbackPort
  let isBootstrap: Bool

  /// The screen that opens the console.
  func greeting(detailsFile: String) -> String {
    let suggestions = [
      "nodes", "curve", run.plan.example, run.fleet.treasury == nil ? "leases" : "wallet", "dashboard",
    ]
    return """

      A market of \(run.fleet.nodes.count) nodes is running, and you are one of its renters.
      Its GPUs are stand-ins, and its machines share this computer. Try:
        \(suggestions.compactMap(\.self).joined(separator: "   "))

      docs/guides/TESTNET.md has a tour. To reach the nodes from a shell, see
      \(detailsFile)
      Type help for all commands, and quit to stop the market.

      """
  }

  /// The shell command that starts a node again.
  func restartCommand(for node: TestnetNode) -> String {
    let run = [run.installation.nodeExecutable, "run", "--data", node.directory]
    let passphrase = ["--passphrase-file", self.run.directory.passphraseFile]
    let worker = node.worker.map { ["--worker", $0] } ?? []
    return (run + passphrase + ["--listen", node.port.description] + worker).map(\.shellWord).joined(separator: " ")
  }

  /// Each node, and the commands that use them.
  var details: String {
    let executable = run.installation.nodeExecutable.shellWord
    let nodes = run.fleet.nodes.map { node in
      "  node \(node.number)  \(node.role.rawValue)\(node.role == .renter ? "  " : "")"
        + "  process \(node.processIdentifier)  \(node.directory)  \(node.name)"
    }
    let example = run.fleet.providers.first?.directory ?? run.directory.path
    let peer = isBootstrap ? "" : " --peer \(entrance)"
    var lines = [
      "The nodes are running, and the first one listens on \(entrance):", nodes.joined(separator: "\n"), "",
      "Open a console or the dashboard on any of them:", "  \(executable) console --data \(example.shellWord)",
      "  \(executable) dashboard --open --data \(example.shellWord)",
      "Providers sell through standing offers. In their consoles, try: standing, shed now",
      "Join with a node of your own:",
      "  \(executable) join \(run.installation.networkFile.shellWord) --data my-node",
      "  \(executable) run --data my-node\(peer)",
    ]
    if run.fleet.isDelivered, let example = run.plan.example, let renter = run.fleet.renters.first {
      lines += [
        "Buy an hour of a GPU in the console of node \(renter.number), and open a shell on it:",
        "  \(example)",
        "  \(executable) ssh --data \(renter.directory.shellWord) ID",
      ]
    }
    lines += chainLines
    lines.append("To start a node again that has stopped:")
    lines += run.fleet.nodes.map { "  " + restartCommand(for: $0) }
    return lines.joined(separator: "\n")
  }

  private var chainLines: [String] {
    guard let treasury = run.fleet.treasury else { return [] }
    let payout = Treasury.payout(of: 1)
    func command(_ method: String, _ parameters: String) -> String {
      #"  curl -s \#(treasury.chain.url) -d '{"id": 1, "method": "\#(method)", "params": [\#(parameters)]}'"#
    }
    return [
      "Renters pay from deposits on a local chain. In any console, try: wallet",
      "Node N is paid at \(payout.dropLast())N. To see what node 1 has received, in millionths:",
      command("test_balances", #""\#(payout)""#),
      "A node of your own needs this line in its config.yaml, and funds:",
      "  " + treasury.chain.settings().dropLast(),
      command("test_fund", #""ADDRESS", 100000000, "1000000000000000000""#),
    ]
  }
}
