import Market
import NodeAPI
import NodeClient
import NodeConsole
import WorkerProtocol

/// What the node rents and lets.
extension CommandInterpreter {
  func perform(_ command: LeaseCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .list(let isAll): show(try await leases(isAll: isAll)) { text.leases($0, isAll: isAll) }
    case .show(let id): show(try await client.call(API.lease, id), text)
    case .setUp(let id, let draft): try await setUp(id, draft, text)
    case .log(let id): try await log(ofLease: id)
    case .report(let id, let note): show(try await client.call(API.reportLease, id, body: LeaseNote(note: note)), text)
    case .extend(let id, let span, let price): try await extend(id, by: span, at: price, text)
    case .end(let id, let note): try await end(id, note: note, text)
    }
  }

  /// The leases whose window is not over, or all.
  func leases(isAll: Bool) async throws -> [LeaseDocument] {
    let now = now.milliseconds
    return try await client.leases().filter { isAll || $0.endMs > now }
  }

  /// One lease, and how to use it.
  func show(_ lease: LeaseDocument, _ text: DocumentText) -> CommandResult {
    show(lease) { text.lease($0, login: login($0)) }
  }

  /// Changes what a lease runs; what the line does not state stays.
  func setUp(_ id: String, _ draft: SetupDraft, _ text: DocumentText) async throws -> CommandResult {
    let lease = try await client.call(API.lease, id)
    let setup = draft.applied(to: lease.setup ?? LeaseSetupDocument())
    var warnings: [String] = []
    if let template = draft.template, setup.image == template.image {
      warnings = try await self.warnings(about: template, on: lease)
    }
    let result = show(try await client.call(API.setUpLease, lease.id, body: setup), text)
    if draft.becomesUnattended { warnings += try await self.warnings(aboutLeaving: lease, text) }
    return result.with(labelled(warnings))
  }

  /// What a renter entrusts to the provider of an unattended lease, and whether its cover lasts.
  private func warnings(aboutLeaving lease: LeaseDocument, _ text: DocumentText) async throws -> [String] {
    var last = lease
    var micros = lease.totalMicros - (lease.reading?.agreedMicros ?? 0)
    while let next = last.extendedBy {
      last = try await client.call(API.lease, next)
      micros += last.totalMicros
    }
    var warnings = [
      "You agree to pay up to \(text.money(micros)) for time in which your node cannot check the machine. "
        + "A dishonest provider can keep all that you pay in advance."
    ]
    if lease.readyMs == nil { warnings.append("Keep your node running until the lease is ready.") }
    let lacking = try await client.call(API.account, lease.counterparty).account.lackingCoverMicros
    if lacking > 0 {
      let payment = "pay \(IdentifierPrefix.short(lease.counterparty)) \(Decimal.format(micros: lacking))"
      warnings.append(
        "The provider will pause the lease when your credit and prepayments run out. To pay for all of it: \(payment)")
    }
    return warnings
  }

  /// Why a template may not work on the machine of a lease.
  private func warnings(about template: LeaseTemplate, on lease: LeaseDocument) async throws -> [String] {
    let classes = try await network().gpuClasses
    if let gpuClass = classes.first(where: { $0.id == lease.gpuClass }), !template.supports(gpuClass) {
      return ["The template \(template.rawValue) does not support the \(gpuClass.vendor) \(gpuClass.model)."]
    }
    // A node of an earlier version has no profiles.
    let profile = try? await client.call(API.profile, lease.counterparty)
    var driver = profile?.machines.first { $0.gpuClass == lease.gpuClass }?.machine.driver
    if driver == nil, let trade = try await client.trades(.mine).first(where: { $0.id == lease.id }) {
      // The offer may have left the book.
      driver = try? await client.call(API.order, trade.offer).attributes?.driver
    }
    return template.warning(aboutDriver: driver).map { [$0] } ?? []
  }

  /// Buys the hours after a lease of its provider.
  func extend(
    _ id: String, by milliseconds: Int64, at priceMicros: Int64?, _ text: DocumentText
  ) async throws -> CommandResult {
    var lease = try await client.call(API.lease, id)
    while let next = lease.extendedBy { lease = try await client.call(API.lease, next) }
    guard lease.role == .renter, !lease.isOver else {
      let what = lease.isOver ? "it has ended" : "you are its provider"
      return .declined("Lease \(lease.name) cannot be extended: \(what).")
    }
    var provider = RequirementsDocument()
    provider.providers = [lease.counterparty]
    var bid = OrderRequest(side: .bid, gpuClasses: [lease.gpuClass], gpus: lease.gpus, priceMicros: 0)
    bid.durationMs = milliseconds
    bid.startMs = lease.endMs
    bid.withinMs = milliseconds
    bid.timeInForce = "fok"
    bid.requirements = provider
    bid.extends = lease.id
    var price = priceMicros
    if price == nil {
      let question = QuoteRequest(for: bid, priceMicros: nil)
      price = try await client.call(API.quote, body: question).cheapest.pieces.map(\.priceMicros).max()
    }
    guard let price else {
      return .declined(
        "The GPUs of lease \(lease.name) are not available right after it ends. Run `quote` to price other GPUs.")
    }
    bid.priceMicros = price
    return try await place(bid, text)
  }

  /// Ends a lease. A person is asked first, since nothing brings it back.
  func end(_ id: String, note: String?, _ text: DocumentText) async throws -> CommandResult {
    let lease = try await client.call(API.lease, id)
    let resale = await resale(insteadOfEnding: lease)
    var warnings: [String] = []
    if let question, !lease.isOver {
      let loss =
        "\(text.lease(lease, login: login(lease)))\nEverything on the machine will stop, "
        + "and the remaining time will be lost."
        + Self.costOfEnding(lease)
      guard await question("\(loss) End it?") else { return .declined("The lease was not ended.") }
      let proposal =
        "Hours stay on sale only as far as your credit and payments cover them.\n"
        + "You owe these hours anyway. Put them on sale?"
      if let resale, await question("\(text.facts(of: resale.preview))\n\(proposal)") {
        let claim = try await client.call(API.grantClaim, body: resale.request)
        guard claim.state == .active else {
          return .declined("The provider has not answered, so the lease was not ended.")
        }
        warnings = ["Covered hours stay on sale. To change their price: resell \(lease.name) at PRICE"]
      }
    } else if resale != nil {
      warnings = [
        "You still owe the remaining hours. Next time, run `resell LEASE at PRICE` first to keep them on sale."
      ]
    }
    let ended = try await client.call(API.endLease, lease.id, body: LeaseNote(note: note))
    return show(ended, text).with(labelled(warnings))
  }

  private static func costOfEnding(_ lease: LeaseDocument) -> String {
    guard lease.role == .renter else { return "" }
    if lease.earlyEnd == .used { return " \(EarlyEndDocument.used.text)" }
    return lease.problem == nil
      ? " You still owe the full price, unless the machine has failed and you report that first."
      : " If the provider finds that the machine works, it will charge the rest of the price."
  }

  /// The end of what the start command has written, which a program of the renter's or of its image wrote.
  func log(ofLease id: String) async throws -> CommandResult {
    show(try await client.text(API.leaseLog, id)) { log in
      guard !log.isEmpty else { return "The start command has no output yet." }
      let lines = log.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      // The output ends with a line break of its own.
      return lines.prefix(lines.last == "" ? lines.count - 1 : lines.count).map { line in
        TerminalText.clean(String(line).replacing("\t", with: "  "))
      }.joined(separator: "\n")
    }
  }

  /// A fill in one line, and how to use what was bought.
  func fill(_ trade: TradeDocument, _ text: DocumentText) async -> String {
    let line = text.fill(trade)
    // A node of an earlier version has no leases.
    guard trade.role == .buyer, let lease = try? await client.call(API.lease, trade.id) else { return line }
    return "\(line). \(text.use(lease, login: login(lease)))"
  }
}
