import Foundation
import Market
import NodeCrypto
import ProviderTerms
import Testing

@testable import LeaseFixtures
@testable import Leases

private let sale = makeSale()

/// One of the two nodes, with what it has asked for and not got yet.
private struct Node: Hashable {
  let party: Party
  var core: Core
  var disk = LeaseRecord()
  var writing: LeaseRecord?
  var revision = 0
  /// A later message takes the place of one that has not arrived.
  var sending: LeaseMessage?
  var checking: Ready?
  var isLooking = false
  /// Whether the worker is to run the lease or to stop it; nil when it has answered.
  var wantsToRun: Bool?

  struct Core: Hashable {
    var value: LeaseCore

    init(_ party: Party) { value = LeaseCore(identity: party == .provider ? provider : renter, network: networkID) }
    static func == (left: Core, right: Core) -> Bool { left.value.held == right.value.held }
    func hash(into hasher: inout Hasher) { hasher.combine(value.held) }
  }
}

/// A moment in the course of one lease.
private struct Moment: Hashable {
  var nodes = [Party.provider, .renter].map { Node(party: $0, core: Node.Core($0)) }
  var now = start
  var isRunning = false
  var faultsLeft: Int

  init(faults: Int) {
    faultsLeft = faults
    for side in 0...1 { restart(side, with: LeaseRecord()) }
  }

  /// What can come next without a fault.
  var steps: [Moment] {
    (0...1).flatMap { side -> [Moment] in
      let node = nodes[side]
      return [
        node.writing.map { record in
          after {
            ($0.nodes[side].disk, $0.nodes[side].writing) = (record, nil)
            $0.post(.kept(sale.trade, revision: node.revision), to: side)
          }
        },
        node.sending.map { message in
          after {
            $0.nodes[side].sending = nil
            $0.post(.received(message, from: sale.node(node.party)), to: 1 - side)
          }
        },
        node.checking.map { _ in after { $0.checked(isRunning ? .found(makeGPUs(2)) : .unreachable, by: side) } },
        node.isLooking ? after { $0.looked() } : nil,
        node.wantsToRun.map { runs in after { $0.report(runs ? .prepared(makeGPUs(2)) : .stopped) } },
      ].compactMap { $0 }
    }
  }

  /// What can go wrong next.
  var faults: [Moment] {
    guard faultsLeft > 0 else { return [] }
    var all = [after { $0.pass(20 * minute) }, after { $0.report(.failed("a GPU is lost")) }]
    if nodes[1].checking != nil { all.append(after { $0.checked(.broken("wrong results"), by: 1) }) }
    for (side, node) in nodes.enumerated() {
      all += [node.disk, LeaseRecord()].map { disk in after { $0.restart(side, with: disk) } }
      all.append(after { $0.post(.givenUp(sale.trade, note: ""), to: side) })
      guard let message = node.sending else { continue }
      all.append(after { $0.nodes[side].sending = nil })
      all.append(after { $0.post(.received(message, from: sale.node(node.party)), to: 1 - side) })
    }
    return all.map { $0.after { $0.faultsLeft -= 1 } }
  }

  func after(_ change: (inout Moment) -> Void) -> Moment {
    var next = self
    change(&next)
    return next
  }

  mutating func pass(_ milliseconds: TimeSpan) {
    now = now + milliseconds
    if isRunning { post(.metered(sale.trade, Usage(since: start, until: now)), to: 0) }
    for side in 0...1 { post(.timer, to: side) }
  }

  private mutating func looked() {
    nodes[1].isLooking = false
    post(.looked(sale.trade, isRunning ? .succeeded : .unreachable), to: 1)
  }

  private mutating func checked(_ result: CheckResult, by side: Int) {
    if let ready = nodes[side].checking.take() { post(.checked(ready, result), to: side) }
  }

  private mutating func report(_ report: WorkerReport) {
    isRunning = if case .prepared = report { true } else { false }
    nodes[0].wantsToRun = nil
    post(.worker(sale.trade, report), to: 0)
  }

  private mutating func restart(_ side: Int, with disk: LeaseRecord) {
    let party = nodes[side].party
    nodes[side] = Node(party: party, core: Node.Core(party), disk: disk, sending: nodes[side].sending)
    post(.settled(sale, kept: disk), to: side)
    let running = isRunning ? [sale.trade: makeGPUs(2)] : [:]
    post(party == .provider ? .workerConnected(running: running) : .setUp(sale.setup().setup), to: side)
  }

  private mutating func post(_ event: LeaseEvent, to side: Int) {
    var effects: [LeaseEffect] = []
    nodes[side].core.value.handle(event, now: now, into: &effects)
    for effect in effects {
      switch effect {
      case .keep(let message, let revision): (nodes[side].writing, nodes[side].revision) = (message.record, revision)
      case .send(let message, _):
        if message.record != nodes[side].disk { Issue.record("a record is sent that is not on disk") }
        nodes[side].sending = message
      case .prepare: nodes[side].wantsToRun = true
      case .stop: nodes[side].wantsToRun = false
      case .check(let ready, _): nodes[side].checking = ready
      case .refuse(_, let error): Issue.record("an honest node is refused: \(error)")
      case .look: nodes[side].isLooking = true
      case .tell, .probe, .interrupt, .prefetch, .booked, .askWhetherDone: break
      }
    }
  }
}

@Suite("All that can happen to one lease")
struct ExplorationTests {
  @Test(
    "in every order of disks, messages, worker and faults, no shell comes too early and both sides end alike",
    arguments: [false, true])
  func everyOrder(hasRun: Bool) throws {
    let faults = ProcessInfo.processInfo.environment["P2PNODE_LEASE_FAULTS"].flatMap { Int($0) } ?? 1
    var first = Moment(faults: faults)
    // From the trade on, or from the first reading on.
    if hasRun {
      while let next = first.steps.first { first = next }
      first.pass(minute)
    }
    var (seen, open) = (Set([first]), [first])
    var outcomes: Set<LeaseState> = []
    while let moment = open.popLast() {
      let provider = moment.nodes[0]
      if provider.core.value.access(to: sale.trade, now: moment.now) == .shell {
        try #require(provider.disk.isCountersigned && !provider.disk.hasEnd)
      }
      let steps = moment.steps
      if steps.isEmpty { outcomes.insert(try outcome(of: moment)) }
      open += (steps + moment.faults).filter { seen.insert($0).inserted }
    }
    print("\(seen.count) states of a lease, \(outcomes.count) outcomes")
    #expect(outcomes.contains(.ended(.windowOver)) && outcomes.count > (hasRun ? 3 : 5))
  }

  /// How a lease ends when nothing more goes wrong.
  private func outcome(of moment: Moment) throws -> LeaseState {
    var moment = moment
    for span in [5 * minute, 60 * minute] {
      moment.pass(span)
      while let next = moment.steps.first { moment = next }
      try #require(moment.nodes[0].disk == moment.nodes[1].disk)
      let state = LeaseState(of: sale, record: moment.nodes[0].disk, now: moment.now)
      try #require(moment.isRunning ? state == .ready : state.isOver)
    }
    let record = moment.nodes[0].disk
    if !record.hasEnd, record.ready?.check?.time == start {
      try #require(sale.micros(for: record.agreedReading?.reading) == sale.terms.total.micros)
    }
    return LeaseState(of: sale, record: record, now: moment.now)
  }
}
