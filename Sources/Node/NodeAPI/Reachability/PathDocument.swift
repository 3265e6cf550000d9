/// How shells and files travel between a renter and a provider.
public struct PathDocument: Codable, Hashable, Sendable {
  public enum Kind: String, OpenEnum {
    case direct, relayed
    /// Both nodes are online, but nothing carries a shell between them.
    case blocked
    /// The other node cannot be found, or this one is offline.
    case unreachable
    case unknown
  }

  /// `blocked`: both nodes are online, but nothing carries a shell. `unreachable`: one of them may be offline.
  public var kind: Kind
  /// Of a relayed path: the relay's node id.
  public var relay: String?
  /// The relay's bandwidth, which all of its users share; nil if it does not say.
  public var mbitPerSecond: Int64?
  /// What the relay will still transfer for the two nodes this month.
  public var transferBytes: Int64?
  /// What does not work, why, and what helps, in whole sentences.
  public var problem: String?

  public init(_ kind: Kind, problem: String? = nil) {
    self.kind = kind
    self.problem = problem
  }

  /// The problem without its last full stop, for the end of another sentence.
  public var reason: String? { problem.map { String($0.dropLast()) } }

  public var carriesShells: Bool { kind != .blocked && kind != .unreachable }

  /// Whether it has a problem that the other node has not caused.
  public var isNetworkAtFault: Bool { problem != nil && kind != .unreachable }

  /// The relay and its limits; nil unless the path is relayed.
  public var relayText: String? {
    guard kind == .relayed else { return nil }
    let name = "relay \(IdentifierPrefix.short(relay ?? ""))"
    guard let mbitPerSecond, let transferBytes else { return "\(name), which does not state its limits" }
    return "\(name), at up to \(mbitPerSecond) Mbit/s and for \(byteCount(transferBytes)) more this month"
  }

  /// What a buyer has to know about it.
  var warning: String? { problem ?? relayText.map { "There is no direct connection, so shells and files use \($0)." } }

  /// Why a lease that has to receive so much data should not be bought.
  public func obstacle(toSending dataBytes: Int64) -> String? {
    guard carriesShells else { return problem }
    // A relay lets this much pass as a shell's.
    let negligibleBytes: Int64 = 100_000
    guard let transferBytes, let warning, dataBytes > transferBytes + negligibleBytes else { return nil }
    return "Your \(byteCount(dataBytes)) of files would not arrive. \(warning)"
  }
}
