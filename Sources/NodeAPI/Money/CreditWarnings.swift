import Market

extension [QuoteDocument.Piece] {
  /// What a buyer has to know about each provider whose credit does not cover what would be bought from it.
  public var creditWarnings: [String] {
    Dictionary(grouping: self, by: \.provider).sorted { $0.key < $1.key }.flatMap { $0.value.warningsAboutProvider }
  }

  /// The warnings for pieces that are all from one provider.
  private var warningsAboutProvider: [String] {
    guard let piece = first, let account = piece.account else { return [] }
    let provider = DocumentText.short(account.node)
    let aboutDeposit = piece.deposit?.warning(provider: provider, currency: account.currency).map { [$0] } ?? []
    let isPaidByWallet = piece.deposit != nil && piece.deposit?.problem == nil
    return isPaidByWallet ? aboutDeposit : aboutDeposit + warningsAboutCredit(account)
  }

  private func warningsAboutCredit(_ account: AccountDocument) -> [String] {
    guard let credit = account.credit else { return [] }
    let provider = DocumentText.short(account.node)
    guard credit.admission != .refused else { return ["Provider \(provider) does not sell to this node."] }
    let committed = account.claimed.boughtMicros + (account.bookedMicros ?? 0)
    let cover = Swift.max(0, credit.limitMicros + (account.depositMicros ?? 0) + account.agreed.netMicros - committed)
    let lacking = reduce(Int128(0)) { $0 + Int128($1.totalMicros) } - Int128(cover)
    guard lacking > 0 else { return [] }
    let payment = "pay \(provider) \(Decimal.format(micros: lacking))"
    guard credit.admission != .covered else {
      let chain = first?.deposit == nil ? first?.terms?.depositChain : nil
      let alternative = chain.map { ["It also takes deposits from a wallet on \($0); see `wallet`."] } ?? []
      return ["Provider \(provider) sells only what is paid for in advance. First: \(payment)"] + alternative
    }
    guard let hold = compactMap(\.coverWithinMs).first else {
      let amount = "\(Decimal.format(micros: cover)) \(account.currency)"
      return ["Provider \(provider) pauses the lease after \(amount) unless you pay meanwhile."]
    }
    let span = DurationText.format(milliseconds: hold)
    return ["Provider \(provider) cancels this booking unless it has confirmed your payment within \(span): \(payment)"]
  }
}

extension EarlyEndDocument {
  /// The term in a sentence.
  public var text: String {
    switch self {
    case .window: "Ending a lease early costs its whole window."
    case .used: "Ending a lease early costs only the time used, once it has started."
    }
  }
}
