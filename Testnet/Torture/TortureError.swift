import NodeProcesses

/// An error of the torture itself. What a node does wrong is a ``Violation``.
enum TortureError: Error, CustomStringConvertible {
  /// An executable or library of the build is missing.
  case missing(path: String, product: String)
  /// A system call or a file operation failed.
  case system(String, path: String, reason: String)
  /// A process was not started.
  case process(ProcessError)

  /// What was wrong, and what to do.
  var description: String {
    switch self {
    case .missing(let path, let product): "there is no \(path); build it: swift build --product \(product)"
    case .system(let operation, let path, let reason): "\(operation) failed on \(path): \(reason)"
    case .process(let error): error.description
    }
  }
}

/// Something that must not happen and did.
struct Violation: Error, Codable, Equatable, Sendable {
  /// The kinds of violations, which are counted.
  enum Kind: String, Codable, CaseIterable, Sendable {
    /// A receipt that one side had is missing on one of them.
    case receiptLost = "receipts_lost"
    /// An order that a node had confirmed is gone.
    case orderLost = "orders_lost"
    /// Two entries of one author have one sequence, or a node has frozen a feed.
    case fork = "forks"
    /// A peer has an entry that is missing on its author's own disk.
    case leak = "leaks"
    /// A node does not come back, a trade is never decided, or a lease does not go on or end as it should.
    case stuck
    /// A quantity is neither sold nor free.
    case reserved
    /// The nodes' books or feeds differ.
    case digest = "digests_differ"
    /// A node refuses to start or ends by itself, and its error gives no advice, or one that does not help.
    case badRefusal = "bad_refusals"
  }

  /// The kinds of violations, which are counted.
  let kind: Kind
  /// What happened, in a sentence.
  let text: String

  /// A violation.
  init(_ kind: Kind, _ text: String) {
    self.kind = kind
    self.text = text
  }
}
