import Market

/// An account in sentences.
public struct AccountTextDocument: Codable, Hashable, Sendable {
  /// Who owes whom.
  public var balance: String
  /// How its leases with you have ended.
  public var conduct: String
  /// Your credit with it, and what happens at the limit. Empty until it has stated that.
  public var credit: [String]
  /// What the account waits for.
  public var tasks: [String]
}

extension AccountDocument {
  /// What an account waits for, and the command that deals with it.
  package typealias Task = (problem: String, remedy: String?)

  /// The same with its ``text``.
  package var worded: Self {
    var account = self
    account.text = AccountTextDocument(
      balance: balanceText(naming: shortID), conduct: conductText, credit: creditText, tasks: tasks.map(\.problem))
    return account
  }

  package func balanceText(naming node: String) -> String {
    let net = agreed.netMicros
    if paidAheadMicros == net { return "You have paid \(node) \(cost(net)) ahead." }
    if receivedAheadMicros == -net { return "\(node) has paid you \(cost(-net)) ahead." }
    if net == 0 { return "You are even with \(node)." }
    return net > 0 ? "\(node) owes you \(cost(net))." : "You owe \(node) \(cost(-net))."
  }

  package var conductText: String {
    "Leases with you: \(leasesKept) kept, \(leasesBroken) broken"
      + (leasesAccused > 0 ? ", \(leasesAccused) more that only one side reports as broken." : ".")
  }

  package var creditText: [String] {
    guard let credit else { return [] }
    let notice = DurationText.format(credit.pauseAfterMs)
    return [
      "Your credit limit with \(shortID) is \(money(credit.limitMicros)).",
      "At that limit it pauses leases, with \(notice) notice, and ends them \(DurationText.format(credit.endAfterMs)) later.",
      credit.earlyEnd?.text,
    ].compactMap(\.self)
  }

  package var tasks: [Task] {
    let node = shortID
    var tasks: [Task] = []
    if let micros = toConfirmMicros {
      let problem = "\(node) has billed \(cost(micros)) for hours that it delivered by hand."
      tasks.append((problem, "To confirm and pay: pay \(node)"))
    }
    if let doubt { tasks.append(("\(node): \(doubt).", "To accept the balance as it is: accept \(node)")) }
    let unconfirmed = claimed.receivedMicros - (arrivingMicros ?? 0)
    if unconfirmed > 0 {
      tasks.append(("\(node) says it has paid \(money(unconfirmed)).", "To review the payment: accounts \(node)"))
    }
    // A renter that gets no credit and owes nothing pays ahead again with its next purchase.
    let paysAhead = limitMicros == 0 && agreed.netMicros + claimed.netMicros <= 0
    if !sells, agreed.soldMicros + claimed.soldMicros > 0, !paysAhead {
      let remedy = "To buy more, it has to confirm and pay, or you add it to credit.nodes in config.yaml."
      tasks.append(("\(node) has no credit left or is not allowed to rent.", remedy))
    }
    let owesOnlyAdvance = receivedAheadMicros != nil && agreed.boughtMicros + claimed.boughtMicros <= 0
    guard !buys, !owesOnlyAdvance else { return tasks }
    let problem = "You have used up your credit with \(node)."
    guard let micros = sendingMicros else { return tasks + [(problem, "To pay: pay \(node)")] }
    return tasks + [("\(problem) A Lightning payment of \(money(micros)) is under way, so do not pay again.", nil)]
  }

  private var shortID: String { IdentifierPrefix.short(node) }
  private func money(_ micros: Int64) -> String { "\(CostText.grouped(micros: micros)) \(currency)" }
  private func cost(_ micros: Int64) -> String { "\(CostText.format(micros: micros)) \(currency)" }
}
