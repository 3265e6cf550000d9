import Gossip
import Market
import NodeCrypto

/// What a node knows about the path to another that it cannot dial.
///
/// Streams use a relay until a **trial** in the background has punched a connection, so none waits for an attempt that
/// is going to fail. From then on each stream is punched, until that fails twice in a row.
public struct Path: Sendable {
  /// Why streams fail. The text is for people.
  public enum Trouble: Hashable, Sendable {
    /// The other node is online, but nothing carries a stream to it.
    case blocked(String)
    /// The other node cannot be found.
    case unreachable(String)
  }

  public static let attemptsPerStream = 2
  private static let longestPauseMilliseconds: TimeSpan = 300_000
  /// For how long a failure is shown unless it happens again.
  private static let memoryMilliseconds: TimeSpan = 300_000

  /// The relay's address at which an introduction has led to a direct connection.
  public private(set) var rendezvous: NodeAddress?
  /// The relay that streams would use otherwise.
  public private(set) var relay: NodeID?
  /// Nil until the relay has stated them.
  public private(set) var terms: RelayTerms?
  /// When the running trial began.
  public private(set) var trialStart: Timestamp?
  private var nextTrial = Timestamp.zero
  private var failedTrials = 0
  private var failedPunches = 0
  private var failure: (trouble: Trouble, time: Timestamp)?
  private var cutTime: Timestamp?

  public func trouble(now: Timestamp) -> Trouble? { failure.flatMap { isRecent($0.time, now: now) ? $0.trouble : nil } }

  /// Whether the relay carries only shells and last saves.
  public func isLimited(now: Timestamp) -> Bool {
    rendezvous == nil && (terms?.transferBytes == 0 || cutTime.map { isRecent($0, now: now) } == true)
  }

  private func isRecent(_ time: Timestamp, now: Timestamp) -> Bool { now - time < Self.memoryMilliseconds }

  // MARK: Punching

  /// - Returns: false if none is due.
  public mutating func beginTrial(now: Timestamp) -> Bool {
    guard rendezvous == nil, trialStart == nil, now >= nextTrial else { return false }
    trialStart = now
    return true
  }

  /// - Parameter foundRelay: without one, the trial says nothing about the routers.
  public mutating func endTrial(foundRelay: Bool, now: Timestamp) {
    trialStart = nil
    failedTrials = rendezvous == nil && foundRelay ? failedTrials + 1 : 0
    nextTrial = now + Backoff(first: 500, longest: Self.longestPauseMilliseconds).pause(doubled: 2 * failedTrials)
  }

  /// IPv6 is preferred, because no router has to keep a port for it.
  public mutating func notePunched(at address: NodeAddress) {
    if rendezvous?.address.ipv6Site == nil { rendezvous = address }
    failedPunches = 0
    failure = nil
  }

  public mutating func noteFailedPunch() {
    failedPunches += 1
    if failedPunches >= Self.attemptsPerStream { rendezvous = nil }
  }

  // MARK: Relays

  public mutating func note(_ terms: RelayTerms?, of relay: NodeID) {
    self.relay = relay
    self.terms = terms
    if let terms, terms.transferBytes > 0 { cutTime = nil }
  }

  public mutating func noteCut(by relay: NodeID, now: Timestamp) {
    self.relay = relay
    cutTime = now
  }

  /// - Parameter trouble: nil if a stream has been opened.
  public mutating func note(_ trouble: Trouble?, now: Timestamp) {
    // What has brought the path back has probably changed the relay's terms too.
    if trouble == nil, failure != nil || terms?.refusal != nil {
      terms = nil
      cutTime = nil
      nextTrial = now
    }
    failure = trouble.map { ($0, now) }
  }
}

/// The paths to other nodes, in bounded memory.
public struct PathBook: Sendable {
  private static let capacity = 1024

  private var paths: [NodeID: (path: Path, changedAt: Timestamp)] = [:]

  public init() {}

  public subscript(node: NodeID) -> Path { paths[node]?.path ?? Path() }

  public mutating func change<Value>(_ node: NodeID, now: Timestamp, _ body: (inout Path) -> Value) -> Value {
    var path = self[node]
    let value = body(&path)
    paths[node] = (path, now)
    if paths.count > Self.capacity {
      let oldest = paths.min { ($0.value.changedAt, $0.key) < ($1.value.changedAt, $1.key) }
      if let oldest { paths[oldest.key] = nil }
    }
    return value
  }
}
