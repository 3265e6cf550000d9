import Market

extension [QuoteDocument.Piece] {
  /// What a buyer has to know about each provider whose credit does not cover what would be bought from it.
  public var creditWarnings: [String] {
    Dictionary(grouping: self, by: \.provider).sorted { $0.key < $1.key }.flatMap { $0.value.warningsAboutProvider }
  }

  /// The warnings for pieces that are all from one provider.
  private var warningsAboutProvider: [String] {
    guard let piece = first, let account = piece.account else { return [] }
    let provider = IdentifierPrefix.short(account.node)
    let aboutDeposit = piece.deposit?.warning(provider: provider, currency: account.currency).map { [$0] } ?? []
    return piece.isPaidByWallet ? aboutDeposit : aboutDeposit + warningsAboutCredit(account)
  }

  private func warningsAboutCredit(_ account: AccountDocument) -> [String] {
    guard let credit = account.credit else { return [] }
    let provider = IdentifierPrefix.short(account.node)
    guard credit.admission != .refused else { return ["Provider \(provider) does not sell to this node."] }
    let cover = account.spareCoverMicros
    let lacking = reduce(Int128(0)) { $0 + Int128($1.totalMicros) } - Int128(cover)
    guard lacking > 0 else { return [] }
    let payment = "pay \(provider) \(Decimal.format(micros: lacking))"
    guard credit.admission != .covered else {
      let chain = first?.deposit == nil ? first?.terms?.depositChain : nil
      let alternative = chain.map { ["It also takes deposits from a wallet on \($0); see `wallet`."] } ?? []
      let takesLightning = first?.deposit == nil && first?.terms?.takesLightning == true
      let lightning = takesLightning ? ["It also takes automatic Lightning payments; see `wallet connect`."] : []
      let remedy = account.methods?.isEmpty == true ? "It has no method to pay by hand yet." : "To pay: \(payment)"
      return ["Provider \(provider) requires payment in advance. \(remedy)"] + alternative + lightning
    }
    guard let hold = compactMap(\.coverWithinMs).first else {
      guard cover > 0 else {
        return ["Provider \(provider) will pause the lease at once, unless you pay first: \(payment)"]
      }
      let amount = "\(Decimal.format(micros: cover)) \(account.currency)"
      return ["Provider \(provider) will pause the lease once it has cost \(amount), unless you pay before then."]
    }
    let span = DurationText.format(hold)
    return [
      "Provider \(provider) will cancel this booking unless it confirms your payment within \(span). To pay: \(payment)"
    ]
  }
}

extension QuoteDocument.Piece {
  /// Whether a wallet would pay for it, by either method.
  public var isPaidByWallet: Bool { deposit != nil && deposit?.problem == nil }

  /// Whether it would be paid a few minutes ahead by Lightning.
  public var isPaidByLightning: Bool { isPaidByWallet && deposit?.lightning != nil }

  /// Whether the wallet would cover it with a deposit, and pay an unattended lease in advance.
  public var isPaidByDeposit: Bool { isPaidByWallet && !isPaidByLightning }
}

extension AccountDocument {
  /// What is left of this node's credit, advance payments and deposits with a provider, after its open leases.
  public var spareCoverMicros: Int64 { max(0, coverBalanceMicros) }

  /// What this node would have to pay a provider to cover its open leases.
  public var lackingCoverMicros: Int64 { max(0, -coverBalanceMicros) }

  /// The same in whole cents, less the payments that the provider has yet to confirm.
  public var coverDueMicros: Int64 {
    let cent = Decimal.microsPerUnit / 100
    return (max(0, lackingCoverMicros - claimed.paidMicros) + cent - 1) / cent * cent
  }

  /// What this node can still use at a provider before it is paused, whatever it has booked.
  public var unusedCoverMicros: Int64 { coverBalanceMicros + (bookedMicros ?? 0) }

  private var coverBalanceMicros: Int64 {
    (credit?.limitMicros ?? 0) + (fundsMicros ?? 0) - (bookedMicros ?? 0)
  }
}

extension EarlyEndDocument {
  /// The term in a sentence.
  public var text: String {
    switch self {
    case .window: "If you end a lease early, you still pay for all of it."
    case .used:
      "Ending early costs the time used, or the time for which you held it before its start if that is longer."
    }
  }
}

extension DepositDocument {
  /// What a buyer is told before the wallet makes the deposit; nil if nothing is deposited.
  func warning(provider: String, currency: String) -> String? {
    if let problem {
      let failure = lightning == nil ? "takes deposits, but your wallet cannot make one" : "cannot be paid by Lightning"
      return "Provider \(provider) \(failure). \(problem)"
    }
    if let note = prepaymentNote(provider: provider, currency: currency) { return note }
    guard amountMicros > 0 else { return nil }
    let amount = "\(Decimal.format(micros: amountMicros)) \(currency)"
    return "Your wallet will deposit \(amount) with provider \(provider)\(gasClause(currency: currency)). "
      + "The unused part is returned automatically, with at most \(DurationText.format(noticeMs)) of notice."
      + gasCaveat
  }

  /// How much a Lightning prepayment puts at risk, and whether the rest comes back; nil for a deposit.
  public func prepaymentNote(provider: String, currency: String) -> String? {
    guard let lightning else { return nil }
    let span = lightning.aheadMs.map { "up to \(DurationText.format($0)) ahead" }
    let rate = lightning.rateMicros.map { ", at \(Decimal.format(micros: $0)) \(currency) per bitcoin" } ?? ""
    let trusted = "\(Decimal.format(micros: maximumMicros ?? 0)) \(currency)"
    let rest =
      returnsAdvances == true
      ? "The provider's node returns what is not used, while yours is running."
      : "What is not used cannot come back automatically, and stays in your account with the provider."
    let takeover = lightning.laterDepositMicros.map { micros in
      " If your USDC wallet becomes able to pay, it may lock up to \(Decimal.format(micros: micros)) \(currency) instead."
    }
    return "Your Lightning wallet pays provider \(provider) \(span ?? "for the whole booking now")\(rate). There is no "
      + "escrow, so up to \(trusted) rests on trust. \(rest)\(takeover ?? "")"
  }

  /// Who pays how much gas, to follow the name of the provider; empty if gas is free.
  public func gasClause(currency: String) -> String {
    if providerPaysGas == true { return ", which pays the gas" }
    return gasMicros > 0 ? ", for about \(Decimal.format(micros: gasMicros)) \(currency) in gas" : ""
  }

  /// When a wallet without gas will need some, as a further sentence; empty if it has gas.
  public var gasCaveat: String {
    providerPaysGas == true ? " If the provider disappears, you need gas of your own to take it back." : ""
  }
}
