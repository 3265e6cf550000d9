import CommandSupport
import Market
import NodeAPI
import NodeClient

/// Chooses a price for each kind of GPU in the machine, and puts all free hours on sale.
struct MachineSale {
  /// The worker runs a trial lease of its own when it starts.
  private static let longestWait = Duration.seconds(300)
  /// How far a price may be from the suggested one without a question.
  private static let implausibleFactor: Int64 = 4

  let node: ProviderNode
  let dialog: SetupDialog

  private var currency: String { node.genesis.currency }

  func start(prices: TypedPrices, _ interruptible: InterruptibleOptions, _ typed: SaleOptions) async throws {
    let standing = try await waitForGPUs()
    try prices.check(against: standing.classes.map(\.gpuClass))
    let hasChanges = !prices.isEmpty || interruptible.isGiven || typed.isGiven
    let hasSeveralForOneClass = standing.classes.contains { standing.offers.count(where: $0.isSold) > 1 }
    guard !hasSeveralForOneClass, standing.offers.allSatisfy({ $0.isPlain(for: standing.classes) }) else {
      let advice = "Change them with: \(node.command("standing"))"
      guard !hasChanges else { throw CommandFailure("your standing offers have rules that would be lost. \(advice)") }
      return dialog.say("Your standing offers stay as they are. \(advice)")
    }

    func currentOffer(of gpus: ClassWeekDocument) -> StandingOfferDocument? {
      standing.offers.first(where: gpus.isSold)
    }
    let lacksPrice = standing.classes.contains { prices.micros(for: $0.gpuClass) == nil && currentOffer(of: $0) == nil }
    let suggestions = try await suggestedPrices(areNeeded: lacksPrice && !prices.isNone)
    let options = standing.offers.isEmpty ? try await typed.askingForHours(dialog, in: node.genesis) : typed
    var offers: [StandingOfferDocument] = []
    for gpus in standing.classes {
      let current = currentOffer(of: gpus)
      let suggestion = suggestions.first { $0.gpuClass == gpus.gpuClass }
      // The offer names its class, so that a better GPU is not sold at this price when it is added later.
      var offer = StandingOfferDocument(gpus: gpus.gpuClass, price: StandingOfferDocument.noPrice)
      interruptible.apply(to: &offer, replacing: current)
      let keepsNoPrice = current?.sellsFirmHours == false && prices.micros(for: gpus.gpuClass) == nil
      if !prices.isNone, !keepsNoPrice {
        let micros = try await price(of: gpus, typed: prices, current: current, suggestion: suggestion)
        offer.price = Decimal.format(micros: micros)
      } else if offer.interruptible == nil {
        throw CommandFailure("that would sell nothing. Name a price with --price or --interruptible.")
      }
      // A new kind of GPU is in the same machine, so the owner's hours hold for it too.
      options.apply(to: &offer, replacing: current)
      if current == nil, options.hours == nil { offer.hours = standing.offers.first?.hours }
      if let smallest = options.minGpus, smallest > gpus.gpus {
        throw CommandFailure("--min-gpus", is: "\(smallest)", allowed: "at most your \(gpus.gpus) x \(gpus.gpuClass)")
      }
      offers.append(offer)
    }

    let terms = zip(standing.classes, offers).map { "\($0.gpus) x \($0.gpuClass) \($1.priceText(currency))" }
    guard await dialog.confirm("Sell \(terms.joined(separator: " and ")) per GPU-hour?") else {
      throw CommandFailure("your offers were not changed. To stop the services: sudo p2pnode provide --undo")
    }
    if let offer = offers.first, let price = offer.interruptible {
      let notice = offer.notice ?? StandingOfferDocument.usualNotice
      dialog.say(
        "Interruptible hours sell at \(price), with \(notice) of notice. To take them back: \(node.command("shed now"))"
      )
    }
    if let hours = offers.first?.hours {
      dialog.say("Only these hours are on sale: \(hours). Earlier bookings are kept.")
    }
    var request = StandingRequest()
    request.offers = offers
    _ = try await node.client.call(API.changeStanding, body: request)
  }

  /// Empty if the node does not catch up with the market in time.
  ///
  /// - Parameter areNeeded: whether they are worth waiting for, because a class has no other price.
  private func suggestedPrices(areNeeded: Bool) async throws -> [SuggestedPriceDocument] {
    func ask() async throws -> [SuggestedPriceDocument] { try await node.client.call(API.suggestedPrices).prices }
    do {
      return try await areNeeded ? CatchUpWait.retrying(ask) : ask()
    } catch let error as NodeClientError {
      guard let progress = error.catchUp else { throw error }
      dialog.say("Your node is \(progress.summary), so it cannot suggest a price yet.")
      return []
    }
  }

  private func price(
    of gpus: ClassWeekDocument, typed: TypedPrices, current: StandingOfferDocument?,
    suggestion: SuggestedPriceDocument?
  ) async throws -> Int64 {
    let name = gpus.gpuClass
    if let suggestion {
      let amount = Decimal.format(micros: suggestion.priceMicros)
      dialog.say("The suggested price for \(name) is \(amount) \(currency) per GPU-hour, \(suggestion.basis.phrase).")
      if suggestion.basis != .reference, let reference = suggestion.referenceMicros {
        dialog.say("For comparison, public listings ask \(Decimal.format(micros: reference)) \(currency).")
      }
    }
    if let micros = typed.micros(for: name) {
      dialog.say("Your price for \(name) is \(Decimal.format(micros: micros)) \(currency) per GPU-hour.")
      guard await isMeant(micros, besides: suggestion) else { throw CommandFailure("your offers were not changed") }
      return micros
    }
    let proposed = current?.price ?? suggestion.map { Decimal.format(micros: $0.priceMicros) }
    guard proposed != nil || !dialog.acceptsDefaults else {
      throw CommandFailure("there is no price to suggest for \(name). Name one with --price.")
    }
    while true {
      let micros = try await dialog.ask("Your price for one \(name), in \(currency) per hour", suggestion: proposed) {
        try TypedPrices.micros($0, named: "the price", currency: currency)
      }
      let isUnchanged = current.flatMap { Decimal.parse($0.price) } == micros
      if isUnchanged {
        dialog.say("Your price for \(name) stays \(Decimal.format(micros: micros)) \(currency) per GPU-hour.")
        return micros
      }
      if await isMeant(micros, besides: suggestion) { return micros }
    }
  }

  /// Questions a price that looks like a misplaced decimal point.
  private func isMeant(_ micros: Int64, besides suggestion: SuggestedPriceDocument?) async -> Bool {
    guard let usual = suggestion?.priceMicros, usual > 0 else { return true }
    let factor = max(micros, usual) / min(micros, usual)
    guard factor >= Self.implausibleFactor else { return true }
    let comparison =
      micros > usual ? "times the suggested price, so nobody may rent" : "times lower than the suggested price"
    dialog.say("Warning: that is \(factor) \(comparison).")
    return await dialog.confirm("Use this price anyway?")
  }

  /// Waits until the worker has told the node which GPUs it can sell.
  private func waitForGPUs() async throws -> StandingDocument {
    let deadline = ContinuousClock.now + Self.longestWait
    while true {
      let standing = try await node.client.call(API.standing)
      if standing.classes.contains(where: { $0.gpus > 0 }) { return standing }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure("the worker reports no GPU that this market trades. To see why: \(node.command("status"))")
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }
}

extension StandingOfferDocument {
  fileprivate func priceText(_ currency: String) -> String {
    guard let interruptible else { return "at \(price) \(currency)" }
    guard sellsFirmHours else { return "only interruptibly, at \(interruptible) \(currency)" }
    return "interruptibly at \(interruptible), and firmly at \(price) \(currency)"
  }

  /// Whether it only gives all GPUs of a class a fixed price, so that `provide` can replace it without losing a rule.
  fileprivate func isPlain(for classes: [ClassWeekDocument]) -> Bool {
    var plain = StandingOfferDocument(gpus: gpus, price: price)
    plain.region = region
    plain.hours = hours
    plain.smallest = smallest
    plain.interruptible = interruptible
    plain.notice = notice
    let sellsAll = gpus == "all" || classes.contains { $0.gpuClass == gpus }
    return self == plain && sellsAll && (Decimal.parse(price) != nil || !sellsFirmHours)
  }
}

extension SuggestedPriceDocument.Basis {
  fileprivate var phrase: String {
    switch self {
    case .index: "based on recent trades in this market"
    case .offers: "based on other providers' offers"
    case .reference: "based on public listings, since this market has no comparable price for it"
    }
  }
}

extension ClassWeekDocument {
  fileprivate func isSold(by offer: StandingOfferDocument) -> Bool { offer.gpus == gpuClass || offer.gpus == "all" }
}
