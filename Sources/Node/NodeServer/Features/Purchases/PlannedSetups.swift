import Coordination
import Files
import Keeping
import Leases
import Logging
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import Programs
import Purchasing
import WorkerProtocol

/// Gives each new lease its first setup, and its workspace.
///
/// What a purchase runs is on disk before its bid is signed, so no interruption leaves a billed lease without its image.
@LedgerActor
final class PlannedSetups {
  private struct Entry: Codable {
    /// The key under which the store has the purchase's bid.
    let key: String
    let setup: LeaseSetupDocument
    /// The request that resumes its workspace; nil without one.
    let workspaceRequest: PurchaseRequest?
    /// Whether that workspace is an automatic one.
    @OmittedIfFalse var isAutomatic: Bool = false
    /// The API token that buys.
    let token: String?
    let stopIdleMs: TimeSpan?
    let expiryMs: Timestamp
  }

  private struct Document: Codable {
    var purchases: [Entry]
  }

  /// How long after the planned end an entry is kept, in case the lease starts late.
  private static let marginMs: TimeSpan = 3_600_000

  private let leases: LeaseRuntime
  private let file: StateFile<Document>
  private var entries: [Entry]

  init(leases: LeaseRuntime) throws {
    self.leases = leases
    let logger = leases.logger
    file = StateFile(
      leases.context.directory.resolve("purchases.json"), version: 1,
      onDamage: .setAside { logger.warning("\($0); a lease that is being bought may start with the default image") })
    entries = try file.load()?.purchases ?? []
    leases.ledger.observe { update in
      if case .needsSetup(let trade) = update { self.setUp(trade) }
    }
  }

  /// Throws if a lease could not carry the request's setup.
  func checkSize(of request: PurchaseRequest) throws(LeaseRefusal) {
    for choice in (request.machines ?? []).indices {
      var setup = Self.setup(for: request, choice: choice)
      setup.keys = ((try? leases.keys.authorized()) ?? []) + ((try? callersKeys()) ?? [])
      if request.workspace != nil {
        setup.diskKey = String(repeating: "0", count: 32)
        setup.command = setup.command.map(RestoreMarker(rental: TradeID(word0: 0, word1: 0, word2: 0, word3: 0)).gated)
        do { try setup.check() } catch { throw .notNow("\(error), including the wait for its workspace") }
      }
      try LeaseRuntime.checkSize(of: setup)
    }
  }

  func add(for request: PurchaseRequest, _ terms: PurchaseTerms, under key: IdempotencyKey) async throws {
    let offered = await leases.node.read { core, _ in core.profile(of: terms.provider)?.profile.terms }
    var setup = Self.setup(for: request, choice: terms.choice)
    setup.keys = try callersKeys()
    if request.allowsUnattended, offered?.unattendedKeepMilliseconds != nil { setup.unattended = true }
    let isAutomatic = request.getsAutomaticWorkspace && Program.find("rsync") != nil
    let entry = Entry(
      key: key.digest.hex, setup: setup,
      workspaceRequest: isAutomatic || request.workspace != nil ? request.forResuming : nil,
      isAutomatic: isAutomatic, token: Caller.token, stopIdleMs: request.stopIdleMs,
      expiryMs: terms.startMs + terms.durationMs + Self.marginMs)
    do {
      try save(entries.filter { $0.key != entry.key } + [entry])
    } catch {
      throw Problem(.storeFailing("\(error)"))
    }
  }

  /// Those of the computers from which the request's token is used.
  private func callersKeys() throws -> [String] {
    try Caller.token.map { try TeamFolder($0, in: leases.context.directory).keys() } ?? []
  }

  /// The entries contain the renter's variables, so they are not kept longer than they can be needed.
  func forgetExpired() {
    let current = entries.filter { leases.clock.now < $0.expiryMs }
    guard current.count < entries.count else { return }
    do { try save(current) } catch {
      leases.logger.warning("could not remove finished purchases", metadata: ["why": "\(error)"])
    }
  }

  private func save(_ new: [Entry]) throws {
    try file.save(Document(purchases: new))
    entries = new
  }

  private static func setup(for request: PurchaseRequest, choice: Int) -> LeaseSetupDocument {
    var setup = request.setup(ofChoice: choice)
    if let key = request.diskKey { setup.diskKey = key }
    setup.addToolToken(LeaseRuntime.randomToolToken())
    return setup
  }

  // MARK: New leases

  /// A lease that a plain bid has bought runs the provider's own image, until its renter says something else.
  private func setUp(_ trade: TradeID) {
    let entry = attempting("a lease starts with the default image", trade) { try self.entry(for: trade) } ?? nil
    var setup = entry?.setup ?? LeaseSetupDocument()
    let ownKeys = attempting("a lease starts without ssh keys, so you cannot log in", trade, leases.keys.authorized)
    setup.keys = (ownKeys ?? []).prefix(LeaseSetupDocument.maximumKeys - setup.keys.count) + setup.keys
    if let request = entry?.workspaceRequest, let name = request.workspace {
      setup.command = setup.command.map(RestoreMarker(rental: trade).gated)
      attempting("a lease starts without its workspace", trade) {
        let folder = WorkspaceFolder(name, in: leases.context.directory)
        try folder.attach(to: trade, boughtWith: request)
        setup.diskKey = try leases.sales[trade].flatMap { try folder.diskKey(at: $0.terms.provider.hex) }
      }
    }
    if let entry, entry.isAutomatic, let request = entry.workspaceRequest {
      attempting("a lease's files are not saved", trade) {
        try WorkspaceFolder(automaticFor: trade, in: leases.context.directory)
          .attachAutomatically(to: trade, boughtWith: request, by: entry.token)
      }
    }
    if let limitMs = entry?.stopIdleMs { leases.handle(.limitedIdleTime(trade, milliseconds: limitMs)) }
    leases.handle(.setUp(Setup(trade, setup, problem: "")))
  }

  private func entry(for trade: TradeID) throws -> Entry? {
    guard let bid = leases.sales[trade]?.terms.bid else { return nil }
    return try entries.last { entry in
      try Digest(hex: entry.key).flatMap(leases.node.store.orderKey)?.order == bid
    }
  }

  @discardableResult
  private func attempting<Value>(_ consequence: String, _ trade: TradeID, _ body: () throws -> Value) -> Value? {
    do { return try body() } catch {
      leases.logger.error("\(consequence)", metadata: ["lease": "\(trade.short())", "why": "\(error)"])
      return nil
    }
  }
}
