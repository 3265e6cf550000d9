import Accounts
import Gossip
import Leases
import Market
import NodeCore
import NodeCrypto
import PlayedMembers
import Settlement
import Wire

import struct Foundation.Date

/// A renter in this process, with a real ledger and a real connection, but without a store or a copy of the market. A
/// thousand whole nodes do not fit on one machine.
///
/// Once its leases run, it asks of the provider what a node does: readings, looks at the machine, questions about
/// progress, and pings.
actor LightRenter {
  private static let tickSeconds = 5
  private static let progressSeconds = 120

  nonisolated let identity = Identity.generate()
  /// Why it has stopped working; nil while it works.
  private(set) var failure: String?

  private let genesis: Genesis
  private let provider: NodeID
  private let link: DirectLink
  private var ledger: LedgerCore
  private var head: Head
  private var tasks: [Task<Void, Never>] = []

  init(of provider: NodeID, at address: PeerAddress, genesis: Genesis) {
    self.genesis = genesis
    self.provider = provider
    link = DirectLink(to: address)
    head = .origin(of: genesis.networkID)
    ledger = LedgerCore(
      identity: identity, network: genesis.networkID, currency: genesis.currency, policy: MoneyPolicy(), now: .present)
  }

  /// The leases that run, and are not behind with their readings.
  var soundLeases: Int {
    ledger.leases.leases.count { $0.state(now: .present) == .ready && $0.record.reading?.pause == nil }
  }

  /// Connects, and passes on the provider's entries.
  func start(onEntries: @escaping @Sendable ([WireSignedEntry]) async throws -> Void) async throws {
    handle(.start)
    try await link.connect(as: identity, network: genesis.networkID)
    tasks = [Task { await followLink(onEntries) }, Task { await followClock() }]
  }

  func stop() async {
    for task in tasks { task.cancel() }
    await link.close()
  }

  // MARK: Trading

  /// Bids for one GPU of an offer several times, and proposes those trades.
  func buy(_ count: Int, of offer: OrderID, slots: SlotRange, at price: Price, providerHead: Head) throws {
    guard let total = genesis.total(price, gpus: 1, slots: slots.count) else {
      throw NodeBenchmarkError.wrong(what: "the price of a lease is too high")
    }
    let now = Timestamp.present
    let gpuClass = Laboratory.gpuClass
    let start = genesis.start(of: slots.start)
    let bid = Bid(
      gpuClasses: GPUClassList(gpuClass), gpus: 1, durationSlots: slots.count, window: slots, price: price,
      minimumGPUs: 1, expiry: start)
    let proposals = (0..<count).map { index in
      let position = OperationPosition(
        author: identity.nodeID, time: now, sequence: head.sequence + 1, index: UInt32(index))
      let terms = Terms(
        offer: offer, bid: position.orderID(network: genesis.networkID), provider: provider, buyer: identity.nodeID,
        takerSide: .bid, gpuClass: genesis.gpuClass(at: gpuClass).id, gpus: 1, start: start,
        end: genesis.start(of: slots.end), price: price, total: total, currency: genesis.currency,
        deadline: now + genesis.limits.proposalMilliseconds, makerSequence: providerHead.sequence,
        makerHead: providerHead.entry, nonce: Terms.Nonce(high: 0, low: UInt64(index)))
      return Operation.propose(terms.signed(by: identity, network: genesis.networkID))
    }
    publish(Array(repeating: .place(.bid(bid)), count: count) + proposals, at: now)
  }

  func settle(_ terms: Signed<Terms>, _ acceptance: Signed<Acceptance>) {
    publish([.receipt(acceptance)], at: .present)
    let receipt = Receipt(
      termsBytes: terms.bytes, takerSignature: terms.signature, acceptanceBytes: acceptance.bytes,
      makerSignature: acceptance.signature)
    handle(.traded(Sale(terms.statement, memoryMiB: 0), receipt))
  }

  private func publish(_ operations: [Operation], at time: Timestamp) {
    let payload = operations.flatMap(OperationCodec(genesis: genesis).encode)
    let entry = SignedEntry(after: head, time: time, payload: payload, identity: identity, network: genesis.networkID)
    head = entry.head
    link.push(entry)
  }

  // MARK: The ledger

  private func followLink(_ onEntries: @Sendable ([WireSignedEntry]) async throws -> Void) async {
    for await event in link.events {
      switch event {
      case .greeted: handle(.greeted(provider, .worker))
      case .heard(let message): handle(.received(message, from: provider))
      case .failed(let reason): failure = reason
      case .entries(let entries):
        do { try await onEntries(entries) } catch { failure = "\(error)" }
      }
    }
  }

  private func followClock() async {
    // Real nodes do not keep step with each other.
    var second = Int.random(in: 0..<Self.progressSeconds)
    while (try? await Task.sleep(for: .seconds(1))) != nil {
      second += 1
      if let wake = ledger.nextWake, wake <= .present { handle(.timer) }
      guard second.isMultiple(of: Self.tickSeconds) else { continue }
      link.ping()
      handle(.tick(connected: [provider]))
      guard second.isMultiple(of: Self.progressSeconds) else { continue }
      for lease in ledger.leases.rentedMachines(now: .present) {
        Task { _ = try? await link.answers(.progress, of: lease.sale.trade) }
      }
    }
  }

  private func handle(_ event: LedgerEvent) {
    var effects: [LedgerEffect] = []
    ledger.handle(event, now: .present, into: &effects)
    for effect in effects { perform(effect) }
  }

  private func perform(_ effect: LedgerEffect) {
    switch effect {
    case .write(_, let token?): Task { handle(.written(token)) }
    case .send(let message, _): link.send(message)
    case .refuse(_, let error): failure = "the provider sent an invalid document: \(error)"
    case .needsSetup(let trade): Task { handle(.lease(.setUp(Setup(trade: trade, revision: 1)))) }
    // The check comes before what is measured.
    case .lease(.check(let ready, _)): Task { handle(.lease(.checked(ready, .found(ready.gpus)))) }
    case .lease(.look(let trade)):
      Task {
        let answers = try? await link.answers(.load, of: trade)
        handle(.lease(.looked(trade, answers == true ? .succeeded : .refused)))
      }
    case .write, .lease, .sold, .cancelled, .publish, .wakeWallet, .callWallet, .limits: break
    }
  }
}
