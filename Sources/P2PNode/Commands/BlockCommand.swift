import ArgumentParser
import NodeAPI
import NodeClient
import NodeCrypto

/// `p2pnode block`: edits the list of nodes that may not buy.
struct BlockCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
    commandName: "block", abstract: "Refuse to sell to a renter.",
    discussion: """
      Adds the renter to credit.block in config.yaml. To find who rented your machine at some time, run \
      `sudo p2pnode worker --who TIME`.
      """)

  @Argument(help: "The renter's id, or its first digits if it has an account with you.") var renter: String
  @Flag(help: "Sell to the renter again.") var undo = false
  @OptionGroup var data: DataOption

  func perform() async throws {
    let node = try ProviderNode.find(named: data.named)
    let id = try await fullID(at: node)
    let name = IdentifierPrefix.short(id)
    try node.save(list: "credit.block") { blocked in
      let others = blocked.filter { $0.lowercased() != id }
      if undo, others == blocked { throw JobError("\(name) is not blocked") }
      blocked = undo ? others : others + [id]
    }
    guard try await node.client.statusIfRunning() != nil, try await node.reload() else {
      return try Terminal.say("Saved. The change applies when the node next starts.")
    }
    guard !undo else { return try Terminal.say("\(name) can buy from you again.") }
    try Terminal.say("\(name) can no longer buy from you.")
    for lease in try await node.client.leases() where lease.role == .provider && lease.counterparty == id {
      if !lease.isOver { try Terminal.say("It still has a lease. To end that: \(node.command("end \(lease.name)"))") }
    }
  }

  private func fullID(at node: ProviderNode) async throws -> String {
    if let id = NodeID(hex: renter.lowercased()) { return id.hex }
    guard renter.wholeMatch(of: /[0-9a-fA-F]{4,63}/) != nil else {
      throw JobError("the renter", is: renter, allowed: "4 to 64 hexadecimal digits")
    }
    return try await node.client.call(API.account, renter.lowercased()).account.node
  }
}
