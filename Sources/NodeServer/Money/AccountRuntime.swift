import Accounts
import Dispatch
import Gossip
import Leases
import Logging
import Market
import NodeCore
import NodeCrypto
import ServiceLifecycle
import Settlement
import Store

/// The core of the accounts with its I/O around it. It shares the queue of the leases, whose readings it adds up and whose
/// credit it sets.
final class AccountRuntime: @unchecked Sendable {
  private static let tick = Duration.seconds(5)

  let node: NodeRuntime
  let identity: Identity
  let queue = DispatchQueue(label: "p2pnode.leases")
  /// Set once, before the first event.
  weak var leases: LeaseRuntime?
  private let logger: Logger
  private let program: ConfirmProgram

  /// The properties below are used on the queue only.
  private(set) var core: AccountCore
  var service: ServiceLog
  private var settings: MoneySettings
  private var isConfirming = false
  private var limits = CreditLimits()

  /// Reads what was kept. To be called after the node has restored its feeds and before it begins.
  init(node: NodeRuntime, identity: Identity, settings: MoneySettings, directory: DataDirectory, logger: Logger) throws
  {
    self.node = node
    self.identity = identity
    self.logger = logger
    self.settings = settings
    program = ConfirmProgram(directory: directory.path)
    service = ServiceLog(try node.store.services())
    let stored = (leases: try node.store.leases(), accounts: try node.store.accounts())
    let records = stored.accounts.compactMap { try? AccountMessage(decoding: $0).record }
    let (charges, formerKeys) = node.queue.sync {
      let core = node.core
      let charges = stored.leases.compactMap { try? LeaseMessage(decoding: $0) }.compactMap { lease in
        core.ledger[lease.trade].map { Charge(core.sale($0), lease.record) }
      }
      return (charges, core.predecessors(of: core.own))
    }
    let missing = stored.leases.count + stored.accounts.count - charges.count - records.count
    if missing > 0 {
      logger.error(
        "records of leases or accounts cannot be read, and are not counted", metadata: ["count": "\(missing)"])
    }
    core = AccountCore(
      identity: identity, formerKeys: formerKeys, network: node.genesis.networkID, currency: node.genesis.currency,
      records: records, charges: charges)
  }

  func onQueue<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
    await withCheckedContinuation { continuation in queue.async { continuation.resume(returning: body()) } }
  }

  /// A copy of the core, from which documents are made without holding up the queue.
  var snapshot: AccountCore { get async { await onQueue { self.core } } }

  /// Takes the owner's new settings.
  func go(by settings: MoneySettings) {
    queue.async { self.settings = settings }
    begin()
  }

  /// Lets leases and orders go by the settings and by what is owed. The node has to take events by now.
  func begin() {
    queue.async {
      self.leases?.go(by: self.settings.policy.rules)
      self.handle(.policy(self.settings.policy))
    }
  }

  /// Gives the core an event. On the queue only.
  func handle(_ event: AccountEvent) { change { $0.handle(event, now: NodeRuntime.now, into: &$1) } }

  /// Changes the core, and carries out the effects. On the queue only.
  func change<Value>(_ body: (inout AccountCore, inout [AccountEffect]) throws -> Value) rethrows -> Value {
    var effects: [AccountEffect] = []
    defer { for effect in effects { perform(effect) } }
    return try body(&core, &effects)
  }

  private func perform(_ effect: AccountEffect) {
    switch effect {
    case .keep(let message, let other):
      node.writer.keep(.account(own: node.own, other: other, record: message.encoded())) {
        self.queue.async { self.handle(.kept(message.record, with: other)) }
      }
    case .send(let message, let other):
      if leases?.deliveries[other] != nil { node.post(.tell(other, .account(message.encoded()))) }
    case .refuse(let other, let error): leases?.refuse(other, error)
    case .standing(let standing, let other):
      limits.buyers[other] = standing.sells ? nil : CreditLimits.Allowance.none
      if standing.buys { limits.providers.remove(other) } else { limits.providers.insert(other) }
      node.post(.creditLimits(limits))
      leases?.handle(.credit(other, standing.credit))
    }
  }

  private func followHandovers() async {
    let keys = await onQueue { self.core.ledger.pages.keys.sorted() }
    guard !keys.isEmpty else { return }
    let found = await node.read { core, _ in keys.compactMap { old in core.successor(of: old).map { (old, $0.key) } } }
    await onQueue { for (old, new) in found { self.handle(.handedOver(from: old, to: new)) } }
  }

  /// Asks the owner's program about the payments that wait. On the queue only.
  private func confirmWhatHasCome() {
    guard let confirmCommand = settings.confirmCommand, !isConfirming,
      case let expected = core.expected(now: NodeRuntime.now),
      !expected.isEmpty
    else { return }
    isConfirming = true
    DispatchQueue.global().async {
      let result = Result { try self.program.run(confirmCommand, expecting: expected) }
      self.queue.async {
        do {
          // What the owner has confirmed meanwhile may be the very transfer that the program has found.
          let present = self.core.expected(now: NodeRuntime.now)
          for found in try result.get() where present.contains(where: { $0 == found }) {
            try self.change { try $0.answer(found.payment, hasCome: true, now: NodeRuntime.now, into: &$1) }
          }
          self.isConfirming = false
        } catch {
          self.logger.warning(
            "the program of pay.confirm has failed; it runs again in a minute", metadata: ["why": "\(error)"])
          self.queue.asyncAfter(deadline: .now() + 60) { self.isConfirming = false }
        }
      }
    }
  }
}

extension AccountRuntime: Service {
  func run() async throws {
    try? await cancelWhenGracefulShutdown {
      while true {
        try await Task.sleep(for: Self.tick)
        await self.followHandovers()
        await self.onQueue {
          self.handle(.timer)
          self.confirmWhatHasCome()
          self.leases?.proceed()
        }

      }
    }
  }
}
