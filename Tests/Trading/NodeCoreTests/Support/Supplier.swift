import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Standing
import Testing

@testable import Simulator
@testable import Supplying

/// Drives a supply core on a virtual node, and reports its machine and leases.
final class Supplier {
  var inputs: SupplyInputs
  /// The leases that have ended early.
  var ends: [TradeID: Timestamp] = [:]
  var isDiskFull = false
  /// Called before each effect, and while a command is on its way to the disk. It may restart the node.
  var interfere: () -> Void = {}
  private(set) var core = SupplyCore(SupplyFiles())

  private let node: VirtualNode
  private let network: VirtualNetwork
  private var files = SupplyFiles()
  private var keys: [Digest: OrderID] = [:]

  init(_ node: VirtualNode, in network: VirtualNetwork) {
    self.node = node
    self.network = network
    inputs = SupplyInputs(pricing: Situation(genesis: network.genesis, calendar: .utc), policy: OfferPolicy())
    inputs.ledger = LedgerSupply()
    inputs.isUrgent = true
  }

  func keepOnSale(_ line: String) throws {
    inputs.pricing.offers = [try StandingOffer(StandingOfferDocument(line: line), genesis: network.genesis)]
  }

  func report(_ stock: MachineStock) {
    inputs.machine = stock
    tell(.supply(.machineChanged(gpus: stock.gpus, availability: stock.availability, cluster: nil)))
  }

  func restart(commitSurvives: Bool = true) {
    node.onEffect = nil
    node.crash(commitSurvives: commitSurvives)
    node.start()
    // A key is stored with its order, or not at all.
    keys = keys.filter { node.ownState($0.value) != nil }
    core = SupplyCore(files)
    if let stock = inputs.machine { report(stock) }
    reportLeases()
    network.settleIn()
  }

  @discardableResult
  func reconcile() throws -> SupplyFailure? {
    reportLeases()
    return try run(.reconcile(inputs))
  }

  @discardableResult
  func run(_ request: SupplyRequest) throws -> SupplyFailure? {
    let life = node.life
    core.begin(request)
    var answer = SupplyAnswer.done
    while let effect = core.next(after: answer, market: try node.running(), now: node.time) {
      interfere()
      if node.life == life { answer = try perform(effect) }
    }
    return core.outcome.failure
  }

  private func tell(_ event: NodeEvent) { node.process?.ask { $0.take(event, now: node.time) } }

  private func reportLeases() {
    for trade in node.settled {
      tell(.supply(.sold(trade.id, trade.terms)))
      if let end = ends[trade.id] { tell(.supply(.leaseEnded(trade.id, at: end))) }
    }
  }

  private func perform(_ effect: SupplyEffect) throws -> SupplyAnswer {
    switch effect {
    case .submit(let command, let key): return try submit(command, key: key)
    case .lookUp(let wanted): return .found(keys.filter { wanted.contains($0.key) })
    case .plan(let job): return .planned(job.run())
    case .save where isDiskFull: return .failed("no space left")
    case .save(let file): files.replace(file)
    case .tellMarket(let event): tell(event)
    case .tellLedger, .log, .pause: break
    }
    return .done
  }

  private func submit(_ command: OrderCommand, key: Digest?) throws -> SupplyAnswer {
    node.onEffect = { effect in
      if let key, case .places(_, let order) = effect { self.keys[key] = order }
    }
    defer { node.onEffect = nil }
    let id = node.command(command)
    interfere()
    guard !core.isIdle else { return .done }
    network.run(for: 10_000) { node.replies[id] != nil }
    return .submitted(try #require(node.replies[id]))
  }
}
