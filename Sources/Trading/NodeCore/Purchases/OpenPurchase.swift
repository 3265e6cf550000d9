import Gossip
import NodeCrypto
import Settlement

/// Deciding about one of our purchases from several providers.
extension AuthorState.Purchase {
  /// What the taker of an open purchase does about it.
  enum Step {
    /// Some makers have not answered yet.
    case wait
    /// All have accepted.
    case confirm
    /// A maker declined, the makers of these legs did not answer, or the node is stopping.
    case withdraw(silent: [Int])
  }

  /// What is to be done about it, according to the feeds.
  func step(in tradeTable: TradeTable, feeds: Feeds, isStopping: Bool) -> Step {
    var silent: [Int] = []
    var isDoomed = isStopping
    var isAccepted = true
    for (index, id) in trades.enumerated() {
      let state = tradeTable[id]?.state
      if state == .held { continue }
      isAccepted = false
      if state != .proposed {
        isDoomed = true
      } else if feeds.hasClosed(legs[index].statement) {
        isDoomed = true
        // If entries of the maker are missing, it may have answered.
        if feeds.isHeldWithoutGap(legs[index].statement) { silent.append(index) }
      }
    }
    if isDoomed { return .withdraw(silent: silent) }
    return isAccepted ? .confirm : .wait
  }

  /// Confirms it in the entry that is being built; nil if an acceptance is missing.
  func confirmation(in tradeTable: TradeTable, _ builder: EntryBuilder, by identity: Identity, network: NetworkID)
    -> Operation?
  {
    var accepted: [Signed<Acceptance>] = []
    var confirmed: [Confirmation.Leg] = []
    for (index, trade) in trades.enumerated() {
      guard let held = tradeTable[trade]?.acceptance else { return nil }
      accepted.append(held)
      confirmed.append(Confirmation.Leg(terms: legs[index].statement.legDigest, acceptance: Blake2b.hash(held.bytes)))
    }
    let confirmation = Confirmation(
      purchase: id, time: builder.time, sequence: builder.sequence, previous: builder.previous, legs: confirmed)
    return .confirm(confirmation.signed(by: identity, network: network), accepted)
  }
}
