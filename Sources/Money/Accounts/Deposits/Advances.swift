import Channels
import Deposits
import Market

/// What one node of an account has paid the other beyond all that it has been billed, and where that money is.
///
/// An advance stays in its channel until it is earned. Returning it needs no entry: a voucher counts only up to the
/// channel's balance, so both nodes see the same refund on the chain.
struct Advances {
  /// The uncollected advance in each channel that has one, in micro-units.
  private(set) var byChannel: [ChannelID: Int64] = [:]
  /// The part of those that is in closing channels, and so covers no lease.
  private(set) var inClosingChannelsMicros: Int64 = 0
  /// The part that was paid by hand or has been collected. No channel can return it.
  private(set) var outsideChannelsMicros: Int64
  /// What the payee's wallet has collected beyond all charges, and sends back by itself. Claimed hours are charged ahead,
  /// so it may have collected for some that were later lost and credited.
  private(set) var overcollectedMicros: Int64 = 0

  /// The advances that this node has received.
  static func received(in journal: Journal) -> Advances {
    let onItsWay = journal.unconfirmed.paid
    // Purchases and proceeds are paid out. They do not undo what the other node has paid.
    let ownDebt = max(0, journal.ours.debt - onItsWay)
    let surplus = -journal.creditGiven - onItsWay - ownDebt
    let billed = journal.theirs.charged + journal.unconfirmed.sold
    return Advances(min(surplus, journal.theirs.sent), billedMicros: billed, in: journal.channels, isIncoming: true)
  }

  /// The advances that this node has paid.
  ///
  /// - Parameter unknownMicros: what the other node may have earned beyond what the journal shows.
  static func paid(in journal: Journal, unknownMicros: Int64) -> Advances {
    let surplus = -journal.creditTaken - unknownMicros - journal.theirs.debt
    let billed = journal.ours.charged + journal.unconfirmed.bought
    return Advances(min(surplus, journal.ours.sent), billedMicros: billed, in: journal.channels, isIncoming: false)
  }

  private init(_ micros: Int64, billedMicros: Int64, in book: ChannelBook, isIncoming: Bool) {
    outsideChannelsMicros = max(0, micros)
    if micros > 0 { assignToChannels(in: book, isIncoming: isIncoming) }
    let collected = Int64(jsonClamping: isIncoming ? book.received : book.paid) - inChannelsMicros
    overcollectedMicros = max(0, collected - billedMicros)
  }

  private mutating func assignToChannels(in book: ChannelBook, isIncoming: Bool) {
    // The oldest channels pay first, so the advance is in the newest.
    for ledger in book.active.reversed() where ledger.isIncoming == isIncoming {
      let advance = min(outsideChannelsMicros, ledger.uncollectedMicros)
      guard advance > 0 else { continue }
      byChannel[ledger.channel.id] = advance
      outsideChannelsMicros -= advance
      if ledger.isClosing { inClosingChannelsMicros += advance }
    }
  }

  /// The sum of the uncollected advances.
  var inChannelsMicros: Int64 { byChannel.values.sum { $0 } }

  /// The part that stays with the payee until it is used or refunded.
  var keptMicros: Int64 { max(0, outsideChannelsMicros - overcollectedMicros) }
}

extension AccountCore {
  /// A renter can withdraw an uncollected advance, so for its credit that is a deposit and not a payment.
  func countAdvancesAsDeposits(in funds: inout Funds, of journal: Journal, now: Timestamp) {
    for (id, micros) in Advances.received(in: journal).byChannel {
      guard let ledger = journal.channels.channels[id] else { continue }
      funds.debt += Int128(micros)
      funds.paid = max(0, funds.paid - Int128(micros))
      if !ledger.isClosing, wallets.isWatched(ledger.channel, now: now) { funds.deposit += Int128(micros) }
    }
    funds.paidForLeases = min(funds.paid, funds.paidForLeases)
  }
}
