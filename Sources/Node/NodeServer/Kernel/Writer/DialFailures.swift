import Gossip
import Market
import NodeAPI
import NodeCrypto
import Synchronization
import Transport

/// Why the nodes are not reached from which this one starts: those of `--peer`, or else those in the network file. Other
/// addresses are hearsay, and many of them are dead.
final class DialFailures: Sendable {
  private let network: NetworkID
  private let addresses: Mutex<[PeerAddress]>
  private let reasons = Mutex<[PeerAddress: String]>([:])

  /// - Parameters:
  ///   - network: this node's network.
  ///   - addresses: the nodes to start from.
  init(network: NetworkID, addresses: [PeerAddress]) {
    self.network = network
    self.addresses = Mutex(addresses)
  }

  /// Adds a node to start from, ahead of the others.
  func add(_ address: PeerAddress) {
    addresses.withLock { if !$0.contains(address) { $0.insert(address, at: 0) } }
  }

  /// The addresses that the last dial did not reach, in their order; nil without any.
  var documents: [UnreachedPeerDocument]? {
    let reasons = reasons.withLock { $0 }
    let unreached = addresses.withLock { $0 }.compactMap { address in
      reasons[address].map { UnreachedPeerDocument(address: address.description, why: $0) }
    }
    return unreached.isEmpty ? nil : unreached
  }

  /// Notes that a node was reached.
  func reached(_ address: PeerAddress) { reasons.withLock { $0[address] = nil } }

  /// Notes why a node was not reached.
  ///
  /// - Returns: whether this is news.
  func failed(_ address: PeerAddress, _ error: TransportError) -> Bool {
    guard addresses.withLock({ $0.contains(address) }) else { return false }
    let why = reason(error)
    return reasons.withLock { $0.updateValue(why, forKey: address) != why }
  }

  private func reason(_ error: TransportError) -> String {
    guard case .handshakeFailed(_, .handshakeRefused(.authenticationFailed)) = error else { return Self.reason(error) }
    return "it belongs to a different market; this node's market id is \(network)"
  }

  /// Why a dial failed, without the address.
  static func reason(_ error: TransportError) -> String {
    switch error {
    case .handshakeFailed(_, .closedByPeer), .handshakeFailed(_, .connectionReset):
      "it refused the connection and may have reached its connection limit"
    case .handshakeFailed(_, let reason): reason.description
    case .dialTimeout(_, let limitMilliseconds):
      "no answer within \(DurationText.format(TimeSpan(limitMilliseconds)))"
    case .cannotConnect(_, let why): why
    default: error.description
    }
  }
}
