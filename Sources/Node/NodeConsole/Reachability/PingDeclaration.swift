import NodeAPI

struct PingDeclaration: CommandDeclaration {
  let name = "ping"
  let usage = "ping NODE-OR-OFFER..."
  let summary = "Measure the round-trip time to providers."
  let details = """
    Give up to \(PingRequest.maximumTargets) ids of nodes or open offers, or their first digits.
    The time is measured from your node, and you do not have to buy first. A
    provider behind NAT is measured through its relay and marked as relayed.

    Example: ping 3f2a9c 9be1
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    var targets: [String] = []
    repeat {
      let word = try reader.next("a node's or an offer's id")
      targets.append(try parser.identifier(word, name: "node's or offer's id", reader))
    } while !reader.isAtEnd
    return .call(
      API.ping, body: PingRequest(targets: targets), succeeds: { $0.allSatisfy { $0.path != .unreachable } },
      render: { $0.pings($1) })
  }
}
