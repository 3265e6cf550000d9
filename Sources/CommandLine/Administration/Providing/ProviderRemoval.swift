import CommandSupport
import NodeAPI
import NodeClient
import NodeServer

/// `provide --undo`. It never breaks a lease or forfeits money, and it keeps the node's key, records and payment settings.
struct ProviderRemoval {
  let node: ProviderNode
  let services: any ProviderServices
  let dialog: SetupDialog

  func run(passphrase: PassphraseSource) async throws {
    guard try node.isProviding else {
      return dialog.say("This machine was not set up with `p2pnode provide`, so there is nothing to undo.")
    }
    guard await dialog.confirm("Stop selling this machine's GPUs?") else { throw CommandFailure("nothing was changed") }
    if try await node.client.statusIfRunning() == nil {
      // Only the node knows what it has sold, and only it can withdraw its offers.
      dialog.say("Starting the node to withdraw its offers.")
      try await services.start(with: [:], passphrase: passphrase)
    }
    try await withdrawOffers()
    if let reason = try await reasonToKeepRunning() {
      return dialog.say(
        """
        Your offers are withdrawn. The node and the worker keep running, because \(reason). \
        Afterwards, run this again: sudo p2pnode provide --undo
        """)
    }
    try await services.removeWorker()
    let withoutWorker = [ConfigurationKey.worker.name: "", PortMappingSettings.name: ""]
    let outcome: String
    if node.isServing {
      try await node.services(worker: nil).start(with: withoutWorker, passphrase: passphrase)
      outcome = "the worker is stopped. The node keeps serving the market"
    } else {
      try await services.removeNode()
      try node.save(withoutWorker)
      outcome = "the node and the worker are stopped"
    }
    dialog.say(
      """
      Your offers are withdrawn, and \(outcome). Your key, records and payment settings remain in \
      \(node.directory.path).
      To delete the images and files that renters have left: sudo p2pnode worker --clear
      """)
  }

  private func withdrawOffers() async throws {
    var request = StandingRequest()
    request.offers = []
    _ = try await node.client.call(API.changeStanding, body: request)
    for order in try await node.client.call(API.orders, query: ["state": "open"]) where order.isOpenOffer {
      _ = try await node.client.call(API.cancelOrder, order.id)
    }
  }

  private func reasonToKeepRunning() async throws -> String? {
    let client = node.client
    let nowMs = try await client.call(API.status).timeMs
    let time = TimeText(calendar: LocalCalendar(), now: nowMs, showsSeconds: false)
    let leases = try await client.leases()
    if let endMs = leases.filter({ !$0.isOver }).map(\.endMs).max() {
      return "the last lease ends \(time.short(endMs))"
    }
    let sold = leases.filter { $0.role == .provider }
    if let endMs = sold.compactMap(\.fetchEndMs).max(), endMs > nowMs {
      return "a renter can fetch files until \(time.short(endMs))"
    }
    let channels = try await client.call(API.wallet).channels
    if channels.contains(where: { $0.role == .provider && $0.spentMicros > $0.claimedMicros }) {
      return "the wallet has not yet collected all that you have earned (see `\(node.command("wallet"))`)"
    }
    return nil
  }
}
