import Hummingbird
import Lightning
import LightningClient
import NodeAPI
import WalletConnect

/// Connecting and disconnecting the Lightning wallet.
struct LightningRoutes: Sendable {
  let lightning: LightningRuntime
  let payments: AutomaticPayments

  private var ledger: LedgerRuntime { payments.ledger }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.connectLightning) { request in
      try await connect(request.body())
      return await payments.document()
    }
    routes.add(API.disconnectLightning) { _ in
      try await lightning.save([LightningSettings.connection.name: ""])
      return await payments.document()
    }
  }

  private func connect(_ wanted: LightningSetupRequest) async throws {
    let connection: WalletConnection
    do { connection = try WalletConnection(wanted.connection) } catch { throw Problem.badRequest("\(error)") }
    var values = [LightningSettings.connection.name: SealedConnection(wanted.connection, for: ledger.node.own).text]
    values[LightningSettings.rate.name] = wanted.rate
    do { _ = try ledger.configuration.edited(values) } catch { throw Problem.badRequest("\(error)") }
    // A connection that does not work must not replace one that does.
    try await check(connection)
    try await lightning.save(values)
  }

  private func check(_ connection: WalletConnection) async throws(Problem) {
    let client = WalletClient(connection) { [clock = ledger.clock] in clock.now }
    let answer = await client.ask(.describe)
    await client.close()
    let title = "The wallet was not connected"
    guard case .described(let abilities) = answer else {
      throw .notNow(
        title, "\(answer.failure). Check that the wallet is running, and that the connection is not revoked")
    }
    guard abilities.canPay || abilities.canReceive else {
      throw .notNow(title, "the connection needs the permission lookup_invoice, and pay_invoice or make_invoice")
    }
  }
}
