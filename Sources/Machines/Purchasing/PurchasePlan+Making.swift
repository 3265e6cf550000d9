import Market
import NodeAPI
import WorkerProtocol

/// From a quote to a plan, with everything that a renter has to know before confirming it.
extension PurchasePlan {
  /// - Parameters:
  ///   - quote: its total and its deposit are for all machines.
  ///   - isUnattended: whether the renter lets the lease run while its node is off.
  package init(
    _ quote: QuoteDocument.Piece, choice: Int, for request: PurchaseRequest, isUnattended: Bool, currency: String
  ) {
    let creditMicros = quote.account?.credit == nil ? quote.terms?.creditMicros : quote.account?.spareCoverMicros
    // Lightning covers only what it has paid ahead, which is what counts while the node is off.
    let aheadMicros = quote.isPaidByLightning ? quote.deposit?.maximumMicros : nil
    let walletMicros = quote.isPaidByDeposit ? quote.deposit?.availableMicros : aheadMicros
    self.init(
      terms: PurchaseTerms(quote, choice: choice), quote: quote,
      hourlyMicros: quote.hourlyMicros * request.machineCount,
      coverMicros: (creditMicros ?? 0) + (walletMicros ?? 0))

    let lackingMicros = max(0, terms.totalMicros - coverMicros)
    if isUnattended, quote.terms?.unattendedKeepMs != nil {
      let coveredMs = Billing.milliseconds(boughtWith: coverMicros, at: hourlyMicros) / 1000 * 1000
      terms.unattendedMs = lackingMicros == 0 ? terms.durationMs : coveredMs
    }
    notes = quote.interruptionNotes(currency: currency)
    let commitment = request.extends == nil ? quote.commitmentNote(currency: currency) : nil
    let byUse = "It costs only the time used, whenever you end it."
    let endingNote = commitment ?? (terms.earlyEnd == .used ? byUse : terms.earlyEnd.text)
    notes += [
      quote.chainNote(currency: currency), lockNote(currency), endingNote, absenceNote(isUnattended: isUnattended),
    ].compactMap(\.self)
    if let limitMs = request.stopIdleMs { notes.append(idleNote(limitMs: limitMs)) }
    if let limits = quote.machine?.limits?.summary { notes.append("The lease's limits: \(limits).") }
    if request.extends == nil, let machine = quote.machine { notes.append("Speed per GPU: \(machine.speedText).") }
    warnings = [quote].deliveryWarnings + coverWarnings(currency) + Self.loginWarnings(for: request)
    let isCovered = lackingMicros == 0 || quote.isPaidByLightning
    obstacle = obstacle(for: request, isCovered: isCovered)
    if !isCovered, quote.account?.credit != nil, admission != .refused { missingMicros = lackingMicros }
  }

  /// How much the renter can pay with its credit and its wallets while its node is running, in micro-units.
  package var payableMicros: Int64 {
    guard quote.isPaidByLightning, let deposit = quote.deposit else { return coverMicros }
    return coverMicros - (deposit.maximumMicros ?? 0) + (deposit.availableMicros ?? 0)
  }

  /// What the renter's wallet has available for this provider; nil if no wallet would pay.
  package var walletMicros: Int64? { quote.isPaidByWallet ? quote.deposit?.availableMicros : nil }

  /// What has to happen before the machine is usable; nil if that is next to nothing.
  func preparationNote(needsImage: Bool) -> String? {
    let sent = uploadBytes.flatMap { $0 < Self.notableBytes ? nil : "your computer sends \(byteCount($0))" }
    let fetched = downloadBytes.flatMap { $0 < Self.notableBytes ? nil : "your tools download \(byteCount($0)) again" }
    let steps = [needsImage ? "it fetches the image" : nil, sent, fetched].compactMap(\.self)
    let disk = hasKeptDisk ? "The provider should still have your disk." : nil
    let wait = preparationMs == 0 ? "under a minute" : "about \(DurationText.brief(preparationMs))"
    let work = steps.isEmpty ? nil : "It takes \(wait) to be usable: \(steps.joined(separator: ", and "))."
    let sentences = [disk, work].compactMap(\.self)
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  private static let notableBytes: Int64 = 1_000_000

  private var providerName: String { IdentifierPrefix.short(terms.provider) }

  private var admission: AdmissionDocument {
    quote.account?.credit?.admission ?? (quote.terms?.requiresCover == true ? .covered : .credit)
  }

  private func idleNote(limitMs: TimeSpan) -> String {
    let limit = DurationText.format(limitMs)
    let saving = terms.earlyEnd == .used && limitMs < terms.durationMs ? "" : " That saves nothing on these hours."
    guard quote.terms?.reportsActivity == true else {
      return
        "The lease ends after \(limit) without a login, a tunnel or GPU load. This provider reports no other work, "
        + "and the limit does not apply while your computer sleeps.\(saving)"
    }
    let rule = "The lease ends after \(limit) without a login, traffic or work on the machine"
    guard terms.unattendedMs > 0 else { return "\(rule).\(saving)" }
    let absence = terms.earlyEnd == .used ? "also" : "but not"
    return "\(rule), \(absence) while your computer sleeps.\(saving)"
  }

  private func obstacle(for request: PurchaseRequest, isCovered: Bool) -> String? {
    let needsShell = !request.byHand
    let givesShell = quote.delivery != .byHand && quote.delivery != .unreachable
    guard givesShell || !needsShell || request.extends != nil else { return [quote].deliveryWarnings.first }
    let dataBytes = (request.machines?[terms.choice].dataBytes ?? 0) * request.machineCount
    // A provider that restarts must not cost a renter its machine.
    let mayReturn = request.extends != nil && quote.path?.kind == .unreachable
    if needsShell, !mayReturn, let obstacle = quote.path?.obstacle(toSending: dataBytes) { return obstacle }
    if let waitMs = quote.waitMs, waitMs >= terms.durationMs, request.extends == nil {
      let wait = DurationText.format(waitMs)
      return "Provider \(providerName) may need \(wait) to free its GPUs, so rent them for longer than that."
    }
    guard !request.needsBillingByUse || terms.earlyEnd == .used else {
      return "Provider \(providerName) charges for all booked hours, \(request.wholeWindowAdvice)."
    }
    guard request.machineCount == 1 || quote.terms?.connectsLeases == true else {
      guard quote.terms != nil else { return "Your node does not know the terms of provider \(providerName)." }
      return "Provider \(providerName) does not connect its machines with each other."
    }
    guard admission == .refused || (admission == .covered && !isCovered) else { return nil }
    let explained = [quote].creditWarnings.joined(separator: " ")
    return explained.isEmpty ? "Provider \(providerName) requires payment in advance." : explained
  }

  /// Nil if no wallet is involved.
  private func lockNote(_ currency: String) -> String? {
    guard let deposit = quote.deposit, deposit.lightning == nil || deposit.problem == nil else { return nil }
    if let note = deposit.prepaymentNote(provider: providerName, currency: currency) { return note }
    guard terms.lockedMicros > 0 else { return "Your deposit with the provider already covers it." }
    let locked = "\(Decimal.format(micros: terms.lockedMicros)) \(currency)"
    let gas = deposit.gasClause(currency: currency)
    let notice = DurationText.format(deposit.noticeMs)
    return "Your wallet locks up to \(locked) with the provider\(gas). What is not billed comes back, with at most "
      + "\(notice) of notice." + deposit.gasCaveat
  }

  private func absenceNote(isUnattended: Bool) -> String {
    guard terms.unattendedMs > 0 else {
      let isUnsupported = isUnattended && quote.terms?.unattendedKeepMs == nil
      let cause =
        quote.terms == nil
        ? "this provider's terms are unknown, so the lease" : "this provider cannot run a lease unattended, so it"
      let lease = isUnsupported ? cause : "the lease"
      return "Keep your computer awake: \(lease) pauses while your node is off."
    }
    let isWhole = terms.unattendedMs >= terms.durationMs
    let shownMs = terms.unattendedMs < 60_000 ? terms.unattendedMs : terms.unattendedMs / 60_000 * 60_000
    let whole = quote.interruptible == nil ? "to its end" : "until it ends or is interrupted,"
    let span = isWhole ? whole : "for up to \(DurationText.format(shownMs))"
    let advance = " Your wallet prepays what your credit does not cover, and a dishonest provider can keep that."
    return "Once it is ready, the lease runs \(span) even while your computer sleeps, and you pay for that time."
      + (quote.isPaidByDeposit ? advance : "")
  }

  private func coverWarnings(_ currency: String) -> [String] {
    guard quote.isPaidByWallet else { return [quote].creditWarnings }
    guard payableMicros < terms.totalMicros else { return [] }
    let cover = "\(Decimal.format(micros: payableMicros)) \(currency)"
    let funds = quote.isPaidByLightning ? "wallet's balance, lightning.max_per_day" : "wallet"
    return [
      "Your \(funds) and your credit cover only \(cover). The provider will pause the lease when that is used up."
    ]
  }

  private static func loginWarnings(for request: PurchaseRequest) -> [String] {
    guard RegistryLogin(environment: request.environment) != nil else { return [] }
    return ["The provider will see your registry password. Use a token that can only read this image."]
  }
}

extension PurchaseRequest {
  /// Whether the renter lets a new lease run while its node is off.
  package var allowsUnattended: Bool { unattended ?? true }
}

extension PurchasePlans {
  /// The plan to buy without asking. A kept disk is not promised, so only a person may pay much more for one.
  package var planForScripts: PurchasePlan? {
    guard let best = plans.first, best.hasKeptDisk else { return plans.first }
    return plans.first { Billing.isSteepRise(from: $0.hourlyMicros, to: best.hourlyMicros) } ?? best
  }
}
