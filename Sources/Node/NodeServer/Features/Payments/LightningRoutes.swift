import Accounts
import Hummingbird
import Lightning
import LightningClient
import Market
import NodeAPI
import NodeCrypto
import Payments
import WalletConnect

/// Connecting and disconnecting the Lightning wallet, and deciding what it leaves open.
struct LightningRoutes: Sendable {
  let lightning: LightningRuntime
  let payments: AutomaticPayments

  private var ledger: LedgerRuntime { payments.ledger }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.connectLightning) { request in
      let limitations = try await connect(request.body())
      var document = await payments.document()
      document.problems += limitations
      return document
    }
    routes.add(API.resolveLightningPayment) { request in
      try await resolve(IdentifierQuery("payment", request.parameter("id")), as: request.body().outcome)
      return await payments.document()
    }
    routes.add(API.disconnectLightning) { _ in
      let pending = await LedgerActor.run {
        let status = ledger.core.accounts.lightningStatus
        return status.pendingInvoices.compactMap { status.paymentUnderWay(to: $0.node) }
      }
      try await lightning.save([LightningSettings.connection.name: ""])
      var document = await payments.document()
      document.problems += pending.map { open in
        "Payment \(open.hash.short(16)) is still under way. Your node pays \(open.node.short()) nothing in its place "
          + "until that node reports it, or you run `p2pnode wallet resolve`."
      }
      return document
    }
  }

  /// - Returns: what will not work with the wallet.
  private func connect(_ wanted: LightningSetupRequest) async throws -> [String] {
    let connection: WalletConnection
    do { connection = try WalletConnection(wanted.connection) } catch { throw Problem.badRequest("\(error)") }
    var values = [LightningSettings.connection.name: SealedConnection(wanted.connection, for: ledger.node.own).text]
    values[LightningSettings.rate.name] = wanted.rate
    do { _ = try ledger.configuration.edited(values) } catch { throw Problem.badRequest("\(error)") }
    // A connection that does not work must not replace one that does.
    let client = WalletClient(connection) { [clock = ledger.clock] in clock.now }
    defer { Task { await client.close() } }
    let memo = InvoiceMemo.trial(by: ledger.identity, network: ledger.node.genesis.networkID, now: ledger.clock.now)
    let trial = try await WalletTrial(client, memo: memo)
    try await lightning.save(values)
    return trial.limitations
  }

  private func resolve(_ query: IdentifierQuery, as outcome: LightningResolution.Outcome) async throws {
    let now = ledger.clock.now
    let hash = try await ledger.perform { accounts in
      let lapsed = accounts.lightningStatus.lapsedInvoices(now: now).map(\.hash)
      let hash = try query.only(
        among: lapsed + accounts.lightningStatus.pendingInvoices.map(\.hash),
        hint: "only a pending payment can be resolved")
      guard lapsed.contains(hash) else {
        let detail = "your wallet may still begin payment \(hash.short(16)); try again once it is three minutes old"
        throw Problem.notNow("The payment cannot be resolved yet", detail)
      }
      return ([.resolvePayment(hash, wasPaid: outcome == .paid)], hash)
    }
    try await ledger.whenStored("Your decision") { $0.lightningStatus.isStored(outcomeOf: hash) ? true : nil }
  }
}
