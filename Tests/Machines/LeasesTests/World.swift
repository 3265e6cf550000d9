import Market
import NodeCrypto
import ProviderTerms
import Records

@testable import LeaseFixtures
@testable import Leases

/// A provider with a worker and a renter, on a virtual clock. Until `peace` messages are lost, doubled and late, nodes
/// crash and come back with what was on their disks or with an older copy of it, and the worker cannot always be reached.
final class World {
  /// One of the two nodes.
  struct Side {
    let party: Party
    var core: LeaseCore
    /// Encoded records, as they are on disk.
    var disk: [TradeID: [UInt8]] = [:]
    /// A copy of the disk from some moment.
    var backup: [TradeID: [UInt8]] = [:]
    /// Counts the restarts; what is under way for an earlier life is lost.
    var life = 0
    var isUp = true
    var busyUntil = Timestamp.zero
  }

  private struct Event {
    var time: Timestamp
    var act: (World) -> Void
  }

  let sales: [Sale]
  let peace: Timestamp
  var sides: [Side]
  private(set) var now: Timestamp
  private var chance: SplitMix64
  private var events: [Event] = []

  // The worker. It never stops a lease by itself, so that its node has to.
  private(set) var running: [TradeID: [LeasedGPU]] = [:]
  private(set) var meters: [TradeID: Usage] = [:]
  private let gpus = makeGPUs(4)
  /// Counts the worker's connections to the node; nil while there is none.
  private var connection: Int? = 0
  private var connections = 0
  /// Since when node and worker have been connected.
  private var connectedSince: Timestamp

  private(set) var violations: [String] = []
  private(set) var notices: [LeaseNotice] = []
  private(set) var uses = 0

  init(seed: UInt64, sales: [Sale], from begin: Timestamp, peace: Timestamp) {
    self.sales = sales
    self.peace = peace
    now = begin
    connectedSince = begin
    chance = SplitMix64(seed: seed)
    sides = [Party.provider, .renter].map { Side(party: $0, core: World.core($0)) }
  }

  private static func core(_ party: Party) -> LeaseCore {
    LeaseCore(identity: party == .provider ? provider : renter, network: networkID)
  }

  /// A number below `bound`.
  func draw(_ bound: TimeSpan) -> TimeSpan { TimeSpan(chance.next() % UInt64(bound)) }

  /// Whether something goes wrong that does so in one of `bound` cases.
  private func fails(_ bound: TimeSpan) -> Bool { now < peace && draw(bound) == 0 }

  func after(_ milliseconds: TimeSpan, _ act: @escaping (World) -> Void) {
    events.append(Event(time: now + milliseconds, act: act))
  }

  /// The same, unless the node crashes before.
  private func after(_ milliseconds: TimeSpan, on side: Int, _ act: @escaping (World) -> Void) {
    let life = sides[side].life
    after(milliseconds) { if $0.sides[side].life == life, $0.sides[side].isUp { act($0) } }
  }

  func run(until end: Timestamp) {
    while true {
      let wakes = sides.indices.filter { sides[$0].isUp }.compactMap { side in
        sides[side].core.nextWake.map { (time: $0, side: side) }
      }
      let wake = wakes.min { $0.time < $1.time }
      let next = events.indices.min { events[$0].time < events[$1].time }
      if let wake, wake.time <= next.map({ events[$0].time }) ?? .maximum {
        guard wake.time <= end else { break }
        now = max(now, wake.time)
        post(.timer, to: wake.side)
        if let next = sides[wake.side].core.nextWake, next <= now { violations.append("a wake that has passed") }
      } else if let next {
        guard events[next].time <= end else { break }
        let event = events.remove(at: next)
        now = event.time
        event.act(self)
      } else {
        break
      }
      checkEnds()
      guard violations.isEmpty else { return }
    }
    now = end
  }

  /// Nothing runs past its end, once the node had a moment to say so.
  private func checkEnds() {
    guard connection != nil, sides[0].isUp, now - connectedSince > 5 * second else { return }
    for sale in sales where running[sale.trade] != nil && now > sale.terms.end + 5 * second {
      violations.append("\(sale.trade.short()) runs past its end")
    }
  }

  // MARK: Nodes

  func post(_ event: LeaseEvent, to side: Int) {
    var effects: [LeaseEffect] = []
    sides[side].core.handle(event, now: now, into: &effects)
    for effect in effects { carryOut(effect, of: side) }
  }

  private func carryOut(_ effect: LeaseEffect, of side: Int) {
    switch effect {
    case .keep(let message, let revision):
      // A disk writes in order.
      sides[side].busyUntil = max(now, sides[side].busyUntil) + 1 + draw(50)
      after(sides[side].busyUntil - now, on: side) {
        $0.sides[side].disk[message.trade] = message.encoded()
        $0.post(.kept(message.trade, revision: revision), to: side)
      }
    case .send(let message, _): send(message, from: side)
    case .prepare(let sale, let ids, _, _, _): toWorker { $0.prepare(sale, on: ids) }
    case .stop(let trade):
      toWorker {
        $0.running[trade] = nil
        $0.fromWorker(trade, .stopped)
      }
    case .check(let ready, _): after(draw(20 * second), on: side) { $0.post(.checked(ready, $0.look(ready)), to: side) }
    case .look(let trade):
      after(draw(second), on: side) {
        let answers = $0.sides[0].isUp && $0.running[trade] != nil && !$0.fails(4)
        $0.post(.looked(trade, answers ? .succeeded : .unreachable), to: side)
      }
    case .probe, .interrupt, .prefetch, .booked, .askWhetherDone: break
    case .tell(_, let notice): notices.append(notice)
    case .refuse(_, let error): violations.append("refused: \(error)")
    }
  }

  private func send(_ message: LeaseMessage, from side: Int) {
    let bytes = message.encoded()
    let kept = sides[side].disk[message.trade] ?? LeaseMessage(trade: message.trade, record: LeaseRecord()).encoded()
    if (try? SavedLease(decoding: kept))?.record != message.record {
      violations.append("a record is sent that is not on disk")
    }
    for _ in 0..<(fails(3) ? 0 : fails(4) ? 2 : 1) {
      after(fails(4) ? draw(10 * minute) : 20 + draw(200)) { world in
        guard world.sides[1 - side].isUp, let message = try? LeaseMessage(decoding: bytes) else { return }
        world.post(
          .received(message, from: world.sides[side].party == .provider ? provider.nodeID : renter.nodeID), to: 1 - side
        )
      }
    }
  }

  /// What the renter finds on the machine.
  private func look(_ ready: Ready) -> CheckResult {
    let access = sides[0].core.access(to: ready.trade, now: now)
    guard sides[0].isUp, access != .none, let gpus = running[ready.trade], !fails(4) else { return .unreachable }
    return .found(gpus)
  }

  /// The worker reports its meters, every minute.
  func meter() {
    after(minute) { $0.meter() }
    for sale in sales {
      if running[sale.trade] != nil { meters[sale.trade] = Usage(since: meters[sale.trade]?.since ?? now, until: now) }
      if connection != nil, let usage = meters[sale.trade] { post(.metered(sale.trade, usage), to: 0) }
    }
  }

  /// A user tries to open a shell, every half minute.
  func use(_ sale: Sale) {
    after(30 * second) { $0.use(sale) }
    guard sides[0].isUp, sides[0].core.access(to: sale.trade, now: now) == .shell else { return }
    uses += 1
    let kept = sides[0].disk[sale.trade].flatMap { try? SavedLease(decoding: $0) }?.record
    if kept?.isCountersigned != true || now >= sale.terms.end {
      violations.append("a shell without a countersigned ready, or past the end")
    }
  }

  /// The node loses what is not on its disk; with a restored backup also what is newer than that.
  func crash(_ side: Int, for milliseconds: TimeSpan, restoring: Bool) {
    guard sides[side].isUp else { return }
    sides[side].isUp = false
    sides[side].life += 1
    if side == 0 { disconnect() }
    if restoring { sides[side].disk = sides[side].backup }
    after(milliseconds) { world in
      world.sides[side].isUp = true
      world.sides[side].core = World.core(world.sides[side].party)
      for sale in world.sales { world.settle(sale, on: side) }
      if side == 0 { world.connect() }
    }
  }

  func settle(_ sale: Sale, on side: Int) {
    guard sides[side].isUp else { return }
    let kept = sides[side].disk[sale.trade].flatMap { try? SavedLease(decoding: $0) }
    post(.settled(sale, kept: kept?.record ?? LeaseRecord(), notes: kept?.notes ?? LeaseNotes()), to: side)
    if sides[side].party == .renter { post(.setUp(sale.setup().setup), to: side) }
  }

  /// What the node's disk says of a lease.
  func record(_ sale: Sale, on side: Int) -> LeaseRecord {
    sides[side].disk[sale.trade].flatMap { try? SavedLease(decoding: $0) }?.record ?? LeaseRecord()
  }

  // MARK: The worker

  func connect() {
    guard sides[0].isUp, connection == nil else { return }
    connections += 1
    connection = connections
    connectedSince = now
    post(.workerConnected(running: running), to: 0)
  }

  func disconnect() { connection = nil }

  private func toWorker(_ act: @escaping (World) -> Void) {
    let connection = connection
    after(draw(500)) { if connection != nil, $0.connection == connection { act($0) } }
  }

  private func fromWorker(_ trade: TradeID, _ report: WorkerReport) {
    let connection = connection
    after(draw(500)) { if connection != nil, $0.connection == connection { $0.post(.worker(trade, report), to: 0) } }
  }

  private func prepare(_ sale: Sale, on ids: [String]) {
    if running[sale.trade] == nil {
      let used = Set(running.values.joined().map(\.id))
      let free = gpus.filter { !used.contains($0.id) && (ids.isEmpty || ids.contains($0.id)) }
      guard free.count >= sale.terms.gpus else { return fromWorker(sale.trade, .busy) }
      if fails(40) { return fromWorker(sale.trade, .failed("no such image")) }
      running[sale.trade] = Array(free.prefix(Int(sale.terms.gpus)))
    }
    fromWorker(sale.trade, .prepared(running[sale.trade] ?? []))
  }
}
