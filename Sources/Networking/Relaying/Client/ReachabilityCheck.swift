import Gossip
import Market
import NodeCrypto

/// Whether other nodes can dial this one.
public enum Reachability: Hashable, Sendable {
  /// No peer has been able to tell yet.
  case unknown
  /// They can. The address is nil if peers have connected but none has named it.
  case reachable(PeerAddress?)
  /// They cannot.
  case unreachable
}

/// Finds out whether this node can be dialled, by asking peers to dial back. The model is libp2p's AutoNAT.
///
/// A success is a connection that has arrived, so no peer can fake one. A peer can fake a failure, which counts only
/// if there is no success. Only the peers in the widest scope count: that a neighbour on the LAN gets through says
/// nothing about the internet.
struct ReachabilityCheck: Sendable {
  private enum Outcome: Hashable, Sendable {
    case reached(host: String)
    case failed
  }

  private struct Witness: Sendable {
    let peer: RelayPeer
    var outcome: Outcome?
    /// The public address that it has tried.
    var publicHost: String?
    /// Until when the answer to a request is awaited.
    var deadline: Timestamp?
    var nextCheck = Timestamp.zero
    /// Whether it has yet to answer a request from before the router's port changed.
    var owesOutdatedAnswer: Bool = false

    var hasGottenThrough: Bool { peer.direction == .inbound || host != nil }
    var host: String? { if case .reached(let host) = outcome { host } else { nil } }
  }

  private static let witnessCount = 3
  /// Longer than a dial and a handshake may take.
  private static let answerMilliseconds: TimeSpan = 15_000
  private static let retryMilliseconds: TimeSpan = 60_000
  static let recheckMilliseconds: TimeSpan = 900_000

  private let port: UInt16
  private var publicPort: UInt16?
  private let advertisedHost: String?
  private var witnesses: [NodeID: Witness] = [:]
  /// The last conclusion. It stays while there is no evidence, such as between two connections.
  private(set) var result = Reachability.unknown

  init(port: UInt16, advertisedHost: String?) {
    self.port = port
    self.advertisedHost = advertisedHost
  }

  mutating func connected(_ peer: RelayPeer) { witnesses[peer.node] = Witness(peer: peer) }

  mutating func disconnected(_ node: NodeID) { witnesses[node] = nil }

  /// Asks all witnesses again, including those whose dial-backs are under way.
  mutating func restart(publicPort: UInt16?) {
    self.publicPort = publicPort
    witnesses = witnesses.mapValues { Witness(peer: $0.peer, owesOutdatedAnswer: $0.deadline != nil) }
  }

  /// Only peers beyond the LAN come through the router.
  private func address(at host: String) -> PeerAddress {
    let own = PeerAddress(host: host, port: port)
    return own.scope == .global ? PeerAddress(host: host, port: publicPort ?? port) : own
  }

  /// A dial-back to `host` has arrived.
  mutating func reached(by node: NodeID, at host: String, now: Timestamp) {
    seen(at: host, by: node)
    // Other nodes dial the advertised address, about which a dial-back to another one says nothing.
    let isOtherAddress = advertisedHost.map { $0 != host && PeerAddress(host: $0, port: port).isNumeric } ?? false
    record(isOtherAddress ? .failed : .reached(host: host), from: node, now: now)
  }

  /// A peer says which address it has tried. That counts only while its answer is awaited.
  mutating func seen(at host: String, by node: NodeID) {
    let address = PeerAddress(host: host, port: port)
    guard let witness = witnesses[node], witness.deadline != nil, address.isNumeric, address.scope == .global else {
      return
    }
    witnesses[node]?.publicHost = host
  }

  /// Every address that a witness has named, so that liars cannot outvote the true one.
  var publicHosts: [String] { Set(witnesses.values.compactMap(\.publicHost)).sorted() }

  mutating func failed(by node: NodeID, now: Timestamp) {
    let isOutdated = witnesses[node]?.owesOutdatedAnswer == true
    witnesses[node]?.owesOutdatedAnswer = false
    if !isOutdated { record(.failed, from: node, now: now) }
  }

  private mutating func record(_ outcome: Outcome, from node: NodeID, now: Timestamp) {
    guard witnesses[node]?.deadline != nil else { return }
    witnesses[node]?.outcome = outcome
    witnesses[node]?.owesOutdatedAnswer = false
    witnesses[node]?.deadline = nil
    witnesses[node]?.nextCheck = now + Self.recheckMilliseconds
  }

  /// Asks for the dial-backs that are due, and updates the result.
  mutating func plan(now: Timestamp, into actions: inout [RelayAction]) {
    for (node, witness) in witnesses where witness.deadline.map({ $0 <= now }) == true {
      witnesses[node] = Witness(peer: witness.peer, nextCheck: now + Self.retryMilliseconds)
    }
    var asked = witnesses.values.filter { $0.deadline != nil || $0.outcome != nil }.map(\.peer.scope)
    for node in witnesses.keys.sorted() {
      guard let witness = witnesses[node], witness.peer.speaksRelay, witness.deadline == nil, witness.nextCheck <= now
      else { continue }
      if witness.outcome == nil {
        guard asked.count(where: { $0 >= witness.peer.scope }) < Self.witnessCount else { continue }
        asked.append(witness.peer.scope)
      }
      witnesses[node]?.deadline = now + Self.answerMilliseconds
      actions.append(.send(.check(port: witness.peer.scope == .global ? publicPort ?? port : port), to: node))
    }
    conclude()
  }

  private mutating func conclude() {
    let involved = witnesses.values.filter { $0.hasGottenThrough || $0.outcome != nil || $0.deadline != nil }
    let widest = involved.map(\.peer.scope).max()
    let relevant = involved.filter { $0.peer.scope == widest }
    if relevant.contains(where: \.hasGottenThrough) {
      result = .reachable(address(among: relevant.compactMap(\.host)))
    } else if !relevant.isEmpty, relevant.allSatisfy({ $0.outcome == .failed }) {
      result = .unreachable
    }
  }

  /// The advertised address, or else the one that most peers have dialled. A tie keeps the current one.
  private func address(among hosts: [String]) -> PeerAddress? {
    if let advertisedHost { return address(at: advertisedHost) }
    var current: PeerAddress?
    if case .reachable(let address) = result { current = address }
    func rank(_ host: String) -> Int { 2 * hosts.count { $0 == host } + (host == current?.host ? 1 : 0) }
    let best = hosts.sorted().max { rank($0) < rank($1) }
    return best.map(address(at:)) ?? current
  }
}
