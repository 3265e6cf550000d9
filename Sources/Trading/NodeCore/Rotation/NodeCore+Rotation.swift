import Gossip
import Market
import NodeCrypto
import Settlement

/// Handing our feed over to another key.
extension NodeCore {
  /// Whether our feed has ended, so that nothing can be written any more.
  var isOwnFeedClosed: Bool { gossip.feeds.feed(of: own)?.isClosed == true }

  /// What a new key has to sign to take over now. It names the next own entry.
  public var nextHandover: Handover {
    let head = gossip.feeds.head(of: own)
    return Handover(author: own, sequence: head.sequence + 1, previous: head.entry)
  }

  /// The key to which `key`'s feed was handed over, and when; nil if it was not.
  public func successor(of key: NodeID) -> (key: NodeID, time: Timestamp)? { exchange.successors[key] }

  /// A key and those that took over from it, the oldest first.
  public func succession(from first: NodeID) -> [NodeID] { exchange.succession(from: first) }

  /// The keys from which `key` took over, the newest first.
  public func predecessors(of key: NodeID) -> [NodeID] { Array(exchange.predecessors.names(of: key).dropFirst()) }

  /// Our key and those from which it took over, the newest first.
  public var ownKeys: [NodeID] { exchange.predecessors.names(of: own) }

  /// Whether `key` is this node's own, or one from which it took over.
  public func isOwn(_ key: NodeID) -> Bool { exchange.isOwn(key) }

  /// Takes a handover: refuses it at once, or keeps it for the next entry.
  mutating func take(_ signed: Signed<Handover>, id: CommandID, into effects: inout [NodeEffect]) {
    if let refusal = refusal(of: signed) {
      effects.append(.rotated(id, .failure(refusal)))
    } else {
      outbox.refuseRotation(.staleHandover(sequence: nextHandover.sequence), into: &effects)
      outbox.rotation = (id, signed)
    }
  }

  private func refusal(of signed: Signed<Handover>) -> CommandRefusal? {
    guard state == .running else { return .notWriting(state) }
    if let storeTrouble { return .storeFailing(storeTrouble) }
    guard signed.signer != own, signed.isValid(network: genesis.networkID) else {
      return .badHandover(successor: signed.signer)
    }
    guard signed.statement == nextHandover, !isWritingCheckpoint else {
      return .staleHandover(sequence: nextHandover.sequence)
    }
    let open = openBeforeRotation
    return open.isEmpty ? nil : .stillOpen(open)
  }

  /// What has to be decided before our feed can end, in words.
  private var openBeforeRotation: String {
    guard let state = exchange.authors[own]?.state else { return "" }
    let kinds: [(count: Int, noun: String, party: String)] = [
      (state.proposals.values.count { !$0.signed.statement.isCutout }, "proposal", "by this node"),
      (state.purchase == nil ? 0 : 1, "purchase", "by this node"),
      (state.holds.count, "hold", "for other nodes"),
      (trader.maker.received.toDecide.count + trader.maker.conclude.count, "proposal", "from other nodes"),
    ]
    let open = kinds.filter { $0.count > 0 }
    return open.map { "\($0.count) \($0.noun)\($0.count == 1 ? "" : "s") \($0.party)" }.joined(separator: ", ")
  }

  /// Writes the last entry of our feed, if a handover waits and is still valid. Returns whether it did.
  mutating func writeRotation(now: Timestamp, into effects: inout [NodeEffect]) -> Bool {
    guard let (id, signed) = outbox.rotation else { return false }
    outbox.rotation = nil
    // Something may have changed since the handover was taken.
    if let refusal = refusal(of: signed) {
      effects.append(.rotated(id, .failure(refusal)))
      return false
    }
    writeAlone(.rotate(signed), at: max(now, gossip.feeds.head(of: own).time), rotation: id, into: &effects)
    closed(into: &effects)
    return true
  }

  /// Refuses what waits, because our feed has ended. The entry under way is still written.
  mutating func closed(into effects: inout [NodeEffect]) {
    guard state == .recovering || state == .running else { return }
    state = .rotated
    outbox.refuseWaiting(.notWriting(.rotated), into: &effects)
  }
}
