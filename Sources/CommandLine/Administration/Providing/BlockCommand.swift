import ArgumentParser
import CommandSupport
import NodeAPI
import NodeClient
import NodeCrypto

/// `p2pnode block`: edits the list of nodes that may not buy.
package struct BlockCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "block", abstract: "Refuse to sell to a renter.",
    discussion: """
      Adds the renter to credit.block in config.yaml. To find who rented your machine at some time, run \
      `sudo p2pnode worker --who TIME`.
      """)

  @Argument(help: "The renter or one of its leases, by the id or its first digits.") var renter: String
  @Flag(help: "Sell to the renter again.") var undo = false
  @OptionGroup var data: DataOption

  package init() {}

  package func perform() async throws {
    let node = try ProviderNode.find(named: data.named)
    let id = try await fullID(at: node)
    let name = IdentifierPrefix.short(id)
    try node.save(list: "credit.block") { blocked in
      let others = blocked.filter { $0.lowercased() != id }
      if undo, others == blocked { throw CommandFailure("\(name) is not blocked") }
      blocked = undo ? others : others + [id]
    }
    guard try await node.client.statusIfRunning() != nil else {
      return try Terminal.say("Saved. The change applies when the node next starts.")
    }
    try await node.reload()
    guard !undo else { return try Terminal.say("\(name) can buy from you again.") }
    try Terminal.say("\(name) can no longer buy from you.")
    for lease in try await node.client.leases() where lease.role == .provider && lease.counterparty.hex == id {
      if !lease.isOver { try Terminal.say("It still has a lease. To end that: \(node.command("end \(lease.name)"))") }
    }
  }

  private func fullID(at node: ProviderNode) async throws -> String {
    let typed = renter.lowercased()
    guard typed.wholeMatch(of: /[0-9a-f]{4,64}/) != nil else {
      throw CommandFailure("the renter", is: renter, allowed: "4 to 64 hexadecimal digits")
    }
    guard NodeID(hex: typed) != nil else { return try await node.client.account(with: typed).node }
    guard try await node.client.statusIfRunning() != nil else { return typed }
    // A lease's id looks like a node's.
    if let lease = try await node.client.leases().first(where: { $0.id.hex == typed }) { return lease.counterparty.hex }
    if !undo, try await !node.client.call(API.accounts).contains(where: { $0.node == typed }) {
      Terminal.write("warning: you have no account with this id. Check that it is the renter's.", to: .error)
    }
    return typed
  }
}
