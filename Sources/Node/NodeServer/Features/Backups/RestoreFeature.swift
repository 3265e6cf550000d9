import Accounts
import Coordination
import Files
import Jobs
import Keeping
import Leases
import Logging
import Market
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import OrderBook
import Settlement
import WorkerProtocol

/// Lists what is still open after a restore, and lets a new ssh key into the machines that were rented before.
struct RestoreFeature: NodeFeature, NoticeSource {
  let leases: LeaseRuntime
  let context: NodeContext

  @LedgerActor private var ledger: LedgerCore { leases.ledger.core }

  /// A review must not be kept across a suspension, during which the ledger changes.
  @LedgerActor private func review(at now: Timestamp) -> RestoreReview { RestoreReview(of: ledger, now: now) }

  func addStatus(to status: inout StatusDocument) async {
    var document = RestoreDocument()
    document.awaited = await awaited(now: context.clock.now)
    document.toDo = await tasks(now: context.clock.now).map(\.message)
    status.restore = document == RestoreDocument() ? nil : document
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    Findings(problems: await tasks(now: now))
  }

  func run() async throws {
    await Periodic.run(every: .seconds(2)) {
      do { try await admitNewKey() } catch {
        context.logger.debug("a new ssh key was not added to a lease", metadata: ["why": "\(error)"])
      }
    }
  }

  /// The former ssh key has died with the disk. Adding one does not restart a container.
  @LedgerActor private func admitNewKey() async throws {
    let now = context.clock.now
    guard review(at: now).wasFromKey, review(at: now).isRecent else { return }
    for lease in leases.core.rentedMachines(now: now) where ledger.predatesRestore(lease.sale) {
      guard let signed = lease.record.setup, let key = try leases.keys.authorized().first,
        !signed.setup.keys.contains(key)
      else { continue }
      var setup = LeaseSetupDocument(signed.setup)
      setup.keys = [key] + setup.keys.suffix(LeaseSetupDocument.maximumKeys - 1)
      _ = try await leases.setUp(lease.sale.trade, setup)
    }
  }

  // MARK: What others owe

  @LedgerActor private func awaited(now: Timestamp) -> [String] {
    let accounts = ledger.accounts
    guard accounts.restoreTime != nil else { return [] }
    let uncompared = review(at: now).uncomparedSales
    var lines = uncompared.map { "Lease \($0.trade.short()), until its other party is online." }
    lines += accounts.counterparties.filter { accounts.doubt(about: $0) == .notCompared }.map { node in
      "The account with \(node.short()). If that node is gone for good, run `p2pnode accept \(node.short())`."
    }
    if !accounts.hasAllClaims(now: now) {
      lines.append("Resales, pledges or shares that their holders have to return.")
    }
    return lines
  }

  // MARK: What the owner has to do

  @LedgerActor private func tasks(now: Timestamp) async -> [Notice] {
    guard let restoreTime = ledger.accounts.restoreTime else { return [] }
    var notices = await orphanNotices(now: now) + balanceNotices
    guard review(at: now).isRecent else { return notices }
    if await lacksWorker(since: restoreTime, now: now) {
      let alternative = leases.worker == nil ? " If you never had one, run `p2pnode restore --dismiss worker`." : ""
      let message =
        "Your node was restored, and no worker runs its leases. Run `sudo p2pnode provide` with the options that you "
        + "used before, such as a choice of GPUs. Until then, renters cannot log in, and ended leases may show as open."
      notices.append(Notice(.restore, subject: DataDirectory.workerReminder, message + alternative))
    }
    if review(at: now).wasFromKey, review(at: now).lacksWallet {
      notices.append(
        Notice(
          .restore, subject: "wallet",
          "Your node had a wallet. To get its money back, set it up again; see `p2pnode wallet`."))
    }
    return notices
  }

  @LedgerActor private var balanceNotices: [Notice] {
    ledger.accounts.counterparties.compactMap { node in
      guard let doubt = ledger.accounts.doubt(about: node), doubt != .notCompared else { return nil }
      let message = "Check your records and run `p2pnode accept \(node.short())`, because \(doubt.text(about: node))."
      return Notice(.restore, subject: node.hex, message, counterparty: node)
    }
  }

  /// Settings from before the restore say whether there was a worker. Without them, earlier offers and sales suggest it.
  @LedgerActor private func lacksWorker(since restoreTime: Timestamp, now: Timestamp) async -> Bool {
    if let worker = leases.worker { return !worker.isConnected && leases.machine.status == nil }
    guard review(at: now).wasFromKey else { return false }
    if let changed = context.directory.configurationTime, changed.assumedNodeMs < restoreTime {
      return false
    }
    guard await hasSold(before: restoreTime, now: now) else { return false }
    // If the file cannot be read, the reminder stays.
    let dismissed = (try? await NIOThreadPool.singleton.runIfActive { try dismissedReminders() }) ?? []
    return !dismissed.contains(DataDirectory.workerReminder)
  }

  @LedgerActor private func hasSold(before restoreTime: Timestamp, now: Timestamp) async -> Bool {
    let sold = ledger.liveSales.filter { $0.terms.provider == leases.own && now < $0.terms.end }
    if sold.contains(where: ledger.predatesRestore) { return true }
    return await context.node.read { core, _ in
      core.book.orders(ownedBy: core.own).contains {
        $0.isOpen && $0.order.side == .offer && $0.order.priority.time < restoreTime
      }
    }
  }

  private func dismissedReminders() throws -> [String] { try context.directory.dismissedRemindersFile.load() ?? [] }

  @LedgerActor private func orphanNotices(now: Timestamp) async -> [Notice] {
    let rentals = review(at: now).rentals
    guard !rentals.isEmpty else { return [] }
    // If the folders cannot be read, nothing is known to save these leases.
    let tended = (try? await NIOThreadPool.singleton.runIfActive { try tendedLeases() }) ?? []
    return rentals.filter { $0.trades.isDisjoint(with: tended) }.map(\.lease).map { lease in
      let name = lease.sale.trade.short()
      let isOver = lease.state(now: now).isOver
      let timeLeft = DurationText.brief(lease.fetchEnd - now)
      let deadline = isOver ? " It has ended, and its provider deletes them in \(timeLeft)." : ""
      let ending = isOver ? "" : " end it with `p2pnode end \(name)`,"
      let message =
        "Lease \(name) is from before the restore, and no workspace or job saves its files.\(deadline) Save them with "
        + "`p2pnode workspace NAME attach \(name)`,\(ending) or leave it with `p2pnode restore --dismiss \(name)`."
      return Notice(.restore, subject: lease.sale.trade.hex, message, lease: lease.sale.trade)
    }
  }

  private func tendedLeases() throws -> Set<TradeID> {
    let statuses = try WorkspaceFolder.all(in: context.directory).compactMap { try $0.status() }
    let saved = statuses.filter(\.looksAfterLease).map(\.lease)
    let ofJobs = OpenJobs(in: context.directory).unfinished.flatMap { JobDocument($0).leases }
    return Set(try saved + ofJobs + dismissedReminders().compactMap { TradeID(hex: $0) })
  }
}
