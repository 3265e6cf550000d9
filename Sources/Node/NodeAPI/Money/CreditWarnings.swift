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
      return ["Provider \(provider) requires payment in advance. To pay: \(payment)"] + alternative
    }
    guard let hold = compactMap(\.coverWithinMs).first else {
      let amount = "\(Decimal.format(micros: cover)) \(account.currency)"
      return ["Provider \(provider) will pause the lease once it has cost \(amount), unless you pay before then."]
    }
    let span = DurationText.format(milliseconds: hold)
    return [
      "Provider \(provider) will cancel this booking unless it confirms your payment within \(span). To pay: \(payment)"
    ]
  }
}

extension QuoteDocument.Piece {
  /// Whether the wallet would cover it with a deposit.
  public var isPaidByWallet: Bool { deposit != nil && deposit?.problem == nil }

  /// Whether the provider would keep all that the wallet pays ahead for an unattended lease, used or not.
  public var keepsAdvance: Bool { isPaidByWallet && deposit?.returnsAdvances != true }
}

extension AccountDocument {
  /// What is left of this node's credit, advance payments and deposits with a provider, after its open leases.
  public var spareCoverMicros: Int64 { max(0, coverBalanceMicros) }

  /// What this node would have to pay a provider to cover its open leases.
  public var lackingCoverMicros: Int64 { max(0, -coverBalanceMicros) }

  private var coverBalanceMicros: Int64 {
    let committed = claimed.boughtMicros + (bookedMicros ?? 0)
    return (credit?.limitMicros ?? 0) + (depositMicros ?? 0) + agreed.netMicros - committed
  }
}

extension EarlyEndDocument {
  /// The term in a sentence.
  public var text: String {
    switch self {
    case .window: "If you end a lease early, you still pay for all of it."
    case .used: "If you end a lease early after it has started, you pay only for the time used."
    }
  }
}

extension DepositDocument {
  /// What a buyer is told before the wallet makes the deposit; nil if nothing is deposited.
  func warning(provider: String, currency: String) -> String? {
    if let problem { return "Provider \(provider) takes deposits, but your wallet cannot make one. \(problem)" }
    guard amountMicros > 0 else { return nil }
    let amount = "\(Decimal.format(micros: amountMicros)) \(currency)"
    return "Your wallet will deposit \(amount) with provider \(provider)\(gasClause(currency: currency)). "
      + "The unused part is returned automatically, with at most \(DurationText.format(milliseconds: noticeMs)) of notice."
      + gasCaveat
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
