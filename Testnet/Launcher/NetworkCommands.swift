import Market
import NodeAPI
import NodeConsole

/// The commands that the testnet adds to the console.
struct NetworkCommands: Sendable {
  private enum Name: String, CaseIterable {
    case nodes, use, stop, kill, start, cut, heal, cheat

    var help: (arguments: String, summary: String) {
      switch self {
      case .nodes: ("", "List the testnet's nodes, with the digests of their books.")
      case .use: (" NODE", "Switch the console to another node.")
      case .stop: (" [NODE]", "Stop a node. It says goodbye to its peers.")
      case .kill: (" [NODE]", "Kill a node's process without warning.")
      case .start: (" [NODE]", "Start a node again.")
      case .cut: (" NODE …", "Cut these nodes off from all others.")
      case .heal: ("", "Connect all nodes again.")
      case .cheat: (" PROVIDER", "Make a provider sell the same hours twice.")
      }
    }
  }

  static let all: [ConsoleHostMessage.Command] = Name.allCases.map { name in
    .init(name: name.rawValue, usage: name.rawValue + name.help.arguments, summary: name.help.summary)
  }

  /// An order that is on its way makes the books differ for a moment.
  private static let glance: Duration = .seconds(5)
  private static let linking: Duration = .seconds(20)
  private static let settling: Duration = .seconds(60)

  let fleet: Fleet
  let doubleSale: DoubleSale
  /// The node that the console controls.
  var current: TestnetNode

  /// - Parameter say: shows a line while the command is still running.
  mutating func run(_ words: [String], say: @Sendable (String) -> Void) async throws {
    guard let name = words.first.flatMap({ Name(rawValue: $0.lowercased()) }) else {
      throw TestnetError.command("the testnet has no such command")
    }
    let named = try words.dropFirst().map(node(named:))
    switch (name, named.count) {
    case (.nodes, 0): say(try await NodeTable.of(fleet, within: Self.glance, once: \.isSettled).text)
    case (.use, 1): current = named[0]
    case (.stop, 0...1): say(try await stop(named.first ?? current))
    case (.kill, 0...1): say(try await kill(named.first ?? current))
    case (.start, 0...1): say(try await start(named.first ?? current))
    case (.cut, 1...): say(try await cut(named))
    case (.heal, 0): say(try await heal())
    case (.cheat, 1): try await doubleSale.play(by: named[0], say: say)
    default: throw TestnetError.command("usage: \(name.rawValue)\(name.help.arguments)")
    }
  }

  private func node(named word: String) throws(TestnetError) -> TestnetNode {
    let word = word.lowercased()
    let isID = { (node: TestnetNode) in word.count >= IdentifierPrefix.shortest && node.id.hasPrefix(word) }
    guard let node = fleet.nodes.first(where: { $0.name == word || "\($0.number)" == word || isID($0) }) else {
      let names = fleet.nodes.map(\.name).joined(separator: ", ")
      throw .command("there is no node \"\(TerminalText.clean(word))\"; allowed: \(names)")
    }
    return node
  }

  private func stop(_ node: TestnetNode) async throws -> String {
    guard await node.answers() else { throw TestnetError.command("the node \(node.name) is not running") }
    if let complaint = await node.stop() { throw TestnetError.command(complaint) }
    return "The node \(node.name) has stopped, and its peers hide its orders. To bring it back: start \(node.name)"
  }

  private func kill(_ node: TestnetNode) async throws -> String {
    guard node.exit == nil else { throw TestnetError.command("the testnet runs no process of \(node.name)") }
    await node.kill()
    return "The node \(node.name) was killed. Its orders stay in the books until it has been silent for long enough. "
      + "To bring it back: start \(node.name)"
  }

  private func start(_ node: TestnetNode) async throws -> String {
    guard await !node.answers() else { throw TestnetError.command("the node \(node.name) is already running") }
    try await fleet.restart(node)
    return "The node \(node.name) is running again, and fetches what it has missed."
  }

  private func cut(_ nodes: [TestnetNode]) async throws -> String {
    let side = Set(nodes.map(\.number))
    guard side.count < fleet.nodes.count else {
      throw TestnetError.command("leave at least one node on the other side")
    }
    for node in fleet.nodes where node.exit != nil {
      guard await node.answers() else { continue }
      throw TestnetError.command("the node \(node.name) was started by hand; `stop` and `start` it here first")
    }
    // In a market's first moments, the nodes on one side may not have met yet.
    if fleet.partition.side.isEmpty { _ = try await NodeTable.of(fleet, within: Self.linking, once: \.hasAllLinks) }
    try fleet.partition.cut(side, among: fleet.nodes)
    let names = fleet.nodes.filter { side.contains($0.number) }.map(\.name).joined(separator: ", ")
    return "Cut off from all others: \(names). To connect them again: heal"
  }

  private func heal() async throws -> String {
    guard !fleet.partition.side.isEmpty else { throw TestnetError.command("no node is cut off") }
    try fleet.partition.cut([], among: fleet.nodes)
    // They would dial again by themselves, but after pauses that have grown during the cut. A stopped one cannot.
    for node in fleet.nodes { _ = try? await node.client.call(API.reloadPeers) }
    return try await NodeTable.of(fleet, within: Self.settling, once: \.isSettled).text
  }
}
