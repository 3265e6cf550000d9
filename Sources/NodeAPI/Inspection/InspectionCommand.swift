/// A parsed line that shows the state of the node or the network.
public enum InspectionCommand: Hashable, Sendable {
  /// `why ORDER`.
  case why(order: String)
  /// `record`: one node's, or without a name this node's.
  case record(node: String?)
  /// `proofs`.
  case proofs
  /// `proofs NODE`.
  case brokenLeases(node: String)
  /// `peers`.
  case peers
  /// `ping`: ids of nodes or offers.
  case ping(targets: [String])
  /// `status`.
  case status
  /// `classes`.
  case classes
  /// `notify test`.
  case testNotice
}

extension CommandTopic {
  /// Commands that explain and check things.
  package static let inspection = CommandTopic([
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
    \(OrderHelp.orderID) Each counter-order counts once, under the first condition that rules it out.

    Example: why 3f2a9c
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .inspection(.why(order: try parser.orderID(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.ownOrders : []
  }
}

struct RecordDeclaration: CommandDeclaration {
  let name = "record"
  let usage = "record [NODE]"
  let summary = "Show a node's public record: how it has dealt with its trades; your own without NODE."
  let details = """
    NODE is a node's id or its first digits, at least 4. Broken leases are those that both parties signed as this \
    provider's failure; `proofs NODE` lists them. Settled trades prove little, since anyone can trade with a second key.

    Example: record 9be1
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .inspection(.record(node: reader.isAtEnd ? nil : try parser.nodeID(&reader)))
  }
}

struct VerifyDeclaration: CommandDeclaration {
  let name = "verify"
  let usage = "verify FILE"
  let summary = "Check the receipts, proofs, invoice or evidence in a file; no node is needed."
  let details = """
    FILE holds one receipt, or a list of them as `receipts --json` prints it; it may be a directory of such .json \
    files, or -, standard input. The last line is the sum.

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
  let summary = "List the nodes that are proven to be frauds, or the leases that NODE has broken."
  let details = """
    A proof of fraud consists of the author's own signatures, and freezes the author on every node. A broken lease \
    is one that both parties signed as the provider's failure. `p2pnode proofs --json > FILE` saves the proofs, and \
    verify checks them offline.

    Example: proofs
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .inspection(reader.isAtEnd ? .proofs : .brokenLeases(node: try parser.nodeID(&reader)))
  }
}

struct PeersDeclaration: CommandDeclaration {
  let name = "peers"
  let summary = "List the connected peers and whether their books agree."
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .inspection(.peers)
  }
}

struct StatusDeclaration: CommandDeclaration {
  let name = "status"
  let summary = "Show the node's state and the digest of its book."
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .inspection(.status)
  }
}

struct ClassesDeclaration: CommandDeclaration {
  let name = "classes"
  let summary = "List the GPU classes of the network."

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .inspection(.classes)
  }
}

struct DevicesDeclaration: CommandDeclaration {
  let name = "devices"
  let summary = "List the GPUs of this machine and the classes that they are of."
  let details = """
    The GPUs of the machine on which this command runs, as NVIDIA's library NVML and AMD's rocm-smi describe them. \
    No node is needed; without one, the classes are not known.

    Example: devices
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .devices
  }
}

struct NotifyDeclaration: CommandDeclaration {
  let name = "notify"
  let usage = "notify test"
  let summary = "Send a test notice to the command in the notify setting."
  let details = """
    The node runs the command once, as it does for a sale or a problem, and reports whether it succeeded.

    Example: notify test
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    _ = try reader.expect("test")
    return .inspection(.testNotice)
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["test"] : []
  }
}
