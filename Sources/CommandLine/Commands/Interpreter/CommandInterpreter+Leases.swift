import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto
import Purchasing
import WorkerProtocol

/// What the node rents and lets.
extension CommandInterpreter {
  private static let centMicros: Int64 = 10_000
  private static let endedRentalShownMs: TimeSpan = 3_600_000

  func perform(_ command: LeaseCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .list(let isAll): try await leases(isAll: isAll, text)
    case .listRentals(let isAll): try await rentals(isAll: isAll, text)
    case .show(let name): try await lease(named: name, text)
    case .setUp(let name, let draft): try await setUp(name, draft, text)
    case .log(let name): try await log(of: client.rental(named: name))
    case .results(let name): try await results(of: name)
    case .discard(let name): try await discard(name)
    case .erase(let name): try await erase(name, text)
    case .restart(let name): try await restart(name)
    case .download(let name, let request): try await download(request, on: name)
    case .load(let name): show(try await client.call(API.leaseLoad, currentID(name)), text.load)
    case .check(let name): try await check(name, text)
    case .report(let name, let note):
      try await show(client.call(API.reportLease, currentID(name), body: LeaseNote(note: note)), text)
    case .extend(let id, let span, let price): try await extend(id, by: span, at: price, text)
    case .end(let id, let note): try await end(id, note: note, text)
    }
  }

  /// People see one row for each rental, and programs one element for each lease.
  private func leases(isAll: Bool, _ text: DocumentText) async throws -> CommandResult {
    guard case .json = format else { return try await rentals(isAll: isAll, text) }
    return show(try await client.leases().filter { isAll || $0.endMs > now }) { _ in "" }
  }

  private func rentals(isAll: Bool, _ text: DocumentText) async throws -> CommandResult {
    let now = now
    // One that has ended early stays in sight for a while, so that its reason is seen.
    let rentals = try await client.call(API.rentals).filter { rental in
      isAll || !rental.isOver || min(rental.current.endMs, rental.endMs + Self.endedRentalShownMs) > now
    }
    return show(rentals) { text.rentals($0, isAll: isAll) }
  }

  private func lease(named name: String, _ text: DocumentText) async throws -> CommandResult {
    if case .json = format { return try await show(client.call(API.lease, name), text) }
    var rental = try await client.rental(named: name)
    // The published terms are those for strangers. A token may not be allowed to see the account.
    if rental.current.role == .renter, rental.current.terms != nil,
      let credit = try? await client.account(with: rental.current.counterparty).credit
    {
      rental.current.terms?.creditMicros = credit.limitMicros - credit.limitMicros % Self.centMicros
      rental.current.terms?.requiresCover = credit.admission == .covered
    }
    return show(rental) { text.rental($0, login: login($0)) }
  }

  /// A lease for programs, and its whole rental for people.
  package func show(_ lease: LeaseDocument, _ text: DocumentText) async throws -> CommandResult {
    if case .json = format { return show(lease) { _ in "" } }
    let rental = try await client.rental(named: lease.id)
    return show(rental) { text.rental($0, login: login($0)) }
  }

  /// The command that opens a shell in a rental.
  package func login(_ rental: RentalDocument) -> String {
    var named = rental.current
    named.host = rental.host
    return login(named)
  }

  private func currentID(_ name: String) async throws -> TradeID { try await client.rental(named: name).current.id }

  private func check(_ name: String, _ text: DocumentText) async throws -> CommandResult {
    let found = try await client.call(API.checkLease, currentID(name))
    return show(found, isSuccess: found.problem == nil, text.check)
  }

  /// Buys the hours after a lease of its provider.
  func extend(
    _ id: String, by milliseconds: TimeSpan, at priceMicros: Int64?, _ text: DocumentText
  ) async throws -> CommandResult {
    let rental = try await client.rental(named: id)
    var lease = rental.current
    if let last = rental.upcoming.last { lease = try await client.call(API.lease, last) }
    guard lease.role == .renter, !lease.isOver else {
      let what = lease.isOver ? "it has ended" : "you are its provider"
      return .declined("Lease \(rental.name) cannot be extended: \(what).")
    }
    var request = PurchaseRequest(extending: lease.id, durationMs: milliseconds)
    request.priceMicros = priceMicros
    request.chains = true
    let found = try await client.plans(for: request)
    guard let plan = found.plans.first else { return .declined(notExtended(found.reason)) }
    if let question {
      guard await question("\(plan.details)\nExtend lease \(rental.name) \(plan.summary(text))?") else {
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
    let parts = [bought] + (outcome.laterLeases ?? [])
    let end = text.time.short(parts.last?.endMs ?? bought.endMs)
    let result = show(try await client.call(API.order, bid)) { _ in
      "Lease \(rental.name) now runs until \(end), for \(text.cost(parts.map(\.totalMicros).reduce(0, +))) more. "
        + "Your programs keep running, and you log in as before."
    }
    return result.with(question == nil ? labelled(plan.warnings) : [])
  }

  private func notExtended(_ reason: String?) -> String {
    TerminalText.clean("The lease was not extended: \(reason ?? "nothing is available")")
  }

  /// The end of what the start command has written, which a program of the renter's or of its image wrote.
  private func log(of rental: RentalDocument) async throws -> CommandResult {
    let setup = rental.current.setup
    let silence =
      setup != nil && setup?.command == nil
      ? "Nothing was started. To run a command: p2pnode lease \(rental.name) command 'COMMAND'"
        + (setup?.image == nil ? "" : "\nTo run the image's own: p2pnode open \(rental.name)")
      : "The start command has no output yet."
    return show(try await client.text(API.leaseLog, rental.current.id)) { log in
      guard !log.isEmpty else { return silence }
      let lines = log.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      // The output ends with a line break of its own.
      return lines.prefix(lines.last == "" ? lines.count - 1 : lines.count).map { line in
        TerminalText.clean(String(line).replacing("\t", with: "  "))
      }.joined(separator: "\n")
    }
  }

  /// A fill in one line, and how to use what was bought.
  package func fill(_ trade: TradeDocument, _ text: DocumentText) async -> String {
    let line = text.fill(trade)
    guard trade.role == .buyer, let lease = try? await client.call(API.lease, trade.id) else { return line }
    return "\(line). \(text.use(lease, login: login(lease)))"
  }
}
