import NodeAPI

/// A parsed line that shows the state of the node or the network.
public enum InspectionCommand: Hashable, Sendable {
  /// `peers`.
  case peers
  /// `classes`.
  case classes
}

extension CommandTopic {
  /// Commands that explain and check things.
  package static let inspection = CommandTopic(
    name: "node", title: "Your node and its peers",
    commands: [
      WhyDeclaration(), RecordDeclaration(), VerifyDeclaration(), ProofsDeclaration(), PeersDeclaration(),
      PingDeclaration(),
      StatusDeclaration(), ClassesDeclaration(), DevicesDeclaration(), NotifyDeclaration(),
    ])
}

struct WhyDeclaration: CommandDeclaration {
  let name = "why"
  let usage = "why ORDER"
  let summary = "Explain why an open order has not traded."
  let details = """
    \(OrderHelp.orderID)
    Each order on the other side of the book is counted once, under the first
    condition that rules it out.

    Example: why 3f2a9c
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.why, try parser.orderID(&reader), showsMarket: true) { $0.why($1) }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : []
  }
}

struct RecordDeclaration: CommandDeclaration {
  let name = "record"
  let usage = "record [NODE]"
  let summary = "Show a node's public trading record."
  let details = """
    NODE is a node's id, or at least its first 4 digits. It defaults to your node.

    A broken lease is one that both parties agree the provider failed to deliver;
    `proofs NODE` lists them. A high number of settled trades proves little,
    because anyone can trade with a second key of their own.

    Example: record 9be1
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.ownRecord, topics: [.trades]) { $0.record($1) } }
    return .call(API.record, try parser.nodeID(&reader), topics: [.trades]) { $0.record($1) }
  }
}

struct VerifyDeclaration: CommandDeclaration {
  let name = "verify"
  let usage = "verify FILE"
  let summary = "Verify receipts, proofs, invoices or evidence."
  let details = """
    FILE contains a receipt, a list of receipts from `receipts --json`, proofs, an
    invoice or an evidence file. It can also be a directory of such .json files, or
    - for standard input. The last line of the output gives the totals. You do not
    need a running node.

    Example: verify receipts.json
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .verify(file: try reader.next("a file's path"))
  }
}

struct ProofsDeclaration: CommandDeclaration {
  let name = "proofs"
  let usage = "proofs [NODE]"
  let summary = "List proofs of fraud, or a node's broken leases."
  let details = """
    A proof of fraud consists of the offender's own signatures. Every node that
    receives it stops trading with the offender.

    With NODE, the command lists that provider's broken leases: those that both
    parties agree it failed to deliver.

    To check the proofs offline, save them with `p2pnode proofs --json > FILE` and
    run `p2pnode verify FILE`.

    Example: proofs
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .call(API.proofs, topics: [.trades]) { $0.proofs($1) } }
    return .call(API.brokenLeases, try parser.nodeID(&reader), topics: [.trades]) { $0.brokenLeases($1) }
  }
}

struct PeersDeclaration: CommandDeclaration {
  let name = "peers"
  let summary = "List connected peers and whether they are in sync."
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .inspection(.peers)
  }
}

struct StatusDeclaration: CommandDeclaration {
  let name = "status"
  let summary = "Show the node's state, peers and order book."
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.status, topics: [.status]) { $0.status($1) }
  }
}

struct ClassesDeclaration: CommandDeclaration {
  let name = "classes"
  let isForMembers: Bool = true
  let summary = "List the market's GPU classes."

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .inspection(.classes)
  }
}

struct DevicesDeclaration: CommandDeclaration {
  let name = "devices"
  let summary = "List this machine's GPUs and their classes."
  let details = """
    Lists the GPUs that NVIDIA's NVML library and AMD's rocm-smi report on this
    machine. The classes are shown only if a node is running.

    Example: devices
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .devices
  }
}

struct NotifyDeclaration: CommandDeclaration {
  let name = "notify"
  let usage = "notify test"
  let summary = "Send a test notification."
  let details = """
    The node runs the command in the notify setting once, as it would for a sale or
    a problem, and reports whether it succeeded.

    Example: notify test
    """
  let firstWords = ["test"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    _ = try reader.expect("test")
    return .call(API.testNotice) { _, _ in "The notify command accepted the test notice." }
  }
}
