import Jobs
import Market
import NodeAPI
import NodeClient
import NodeConsole
import Purchasing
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
    let software = try SoftwareTable.load()
    let setup = draft.applied(to: lease.setup ?? LeaseSetupDocument(), software: software)
    var warnings: [String] = []
    if let image = draft.template?.image(in: software), setup.image == image.name {
      warnings = try await self.warnings(about: image, on: lease)
    }
    let result = show(try await client.call(API.setUpLease, lease.id, body: setup), text)
    if draft.becomesUnattended { warnings += try await self.warnings(aboutLeaving: lease, text) }
    return result.with(labelled(warnings))
  }

  /// What a renter entrusts to the provider of an unattended lease, and whether its cover lasts.
  private func warnings(aboutLeaving lease: LeaseDocument, _ text: DocumentText) async throws -> [String] {
    let extensionsMicros = try await client.extensions(of: lease).map(\.totalMicros).reduce(0, +)
    let micros = lease.totalMicros - (lease.reading?.agreedMicros ?? 0) + extensionsMicros
    var warnings = [
      "You agree to pay up to \(text.cost(micros)) for time in which your node cannot check the machine. "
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
  private func warnings(about image: CUDAImage, on lease: LeaseDocument) async throws -> [String] {
    let classes = try await network().gpuClasses
    if let gpuClass = classes.first(where: { $0.id == lease.gpuClass }), !image.supports(gpuClass) {
      return ["The template does not support the \(gpuClass.vendor) \(gpuClass.model)."]
    }
    // A node of an earlier version has no profiles.
    let profile = try? await client.call(API.profile, lease.counterparty)
    var driver = profile?.machines.first { $0.gpuClass == lease.gpuClass }?.machine.driver
    if driver == nil, let trade = try await client.trades(.mine).first(where: { $0.id == lease.id }) {
      // The offer may have left the book.
      driver = try? await client.call(API.order, trade.offer).attributes?.driver
    }
    return image.warning(aboutDriver: driver).map { [$0] } ?? []
  }

  /// Buys the hours after a lease of its provider.
  func extend(
    _ id: String, by milliseconds: Int64, at priceMicros: Int64?, _ text: DocumentText
  ) async throws -> CommandResult {
    let named = try await client.call(API.lease, id)
    let lease = try await client.extensions(of: named).last ?? named
    guard lease.role == .renter, !lease.isOver else {
      let what = lease.isOver ? "it has ended" : "you are its provider"
      return .declined("Lease \(lease.name) cannot be extended: \(what).")
    }
    var request = PurchaseRequest(extending: lease.id, durationMs: milliseconds)
    request.priceMicros = priceMicros
    let found = try await client.plans(for: request)
    guard let plan = found.plans.first else { return .declined(notExtended(found.reason)) }
    if let question {
      guard await question("\(plan.details)\nExtend lease \(named.name) \(plan.summary(text))?") else {
        return .declined("The lease was not extended.")
      }
    } else if priceMicros == nil, Billing.isSteepRise(from: lease.priceMicros, to: plan.terms.priceMicros) {
      let price = Decimal.format(micros: plan.terms.priceMicros)
      let former = text.money(lease.priceMicros)
      return .declined(
        notExtended("the price has risen from \(former) to \(price) per GPU-hour. To pay that, add: at \(price)"))
    }
    let outcome = try await client.buy(PurchaseOrder(request: request, terms: plan.terms))
    guard let bought = outcome.leases.first, let bid = bought.bid else { return .declined(notExtended(outcome.reason)) }
    let end = text.time.short(milliseconds: bought.endMs)
    let result = show(try await client.call(API.order, bid)) { _ in
      "Lease \(named.name) now runs until \(end), for \(text.cost(bought.totalMicros)) more. "
        + "Your programs keep running, and you log in as before."
    }
    return result.with(question == nil ? labelled(plan.warnings) : [])
  }

  private func notExtended(_ reason: String?) -> String {
    TerminalText.clean("The lease was not extended: \(reason ?? "nothing is available")")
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
