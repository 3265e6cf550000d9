import Market
import ProviderTerms
import Records
import Settlement
import Testing

@testable import Leases

/// A provider and a renter with a lease that is ready at its start, and a worker that reports every `step`.
struct Pair {
  let sale: Sale
  var desks = [Desk(.provider), Desk(.renter)]
  var (isConnected, isProviderUp, machineAnswers) = (true, true, true)
  var (since, step, rentersLag) = (start, 10 * second, TimeSpan(0))
  var isRenterUp = true
  /// Whether streams get through, besides messages.
  var hasPath = true
  /// Whether the renter has marked its work as done in the container.
  var isWorkDone = false
  /// What the provider finds when it checks a reported machine.
  var review = CheckResult.found(makeGPUs(2))
  private(set) var isFrozen = false

  init(
    minutes: Int64 = 60, price: Int64 = 2_000_000, earlyEnd: EarlyEndTerm = .wholeWindow,
    notice: InterruptionNotice? = nil
  ) throws {
    var terms = makeSale(minutes: minutes).terms
    terms.price = Price(micros: price)
    terms.total = try #require(terms.price.total(gpus: 2, seconds: minutes * 60))
    terms.notice = notice
    sale = Sale(terms, memoryMiB: 0)
    var record = LeaseRecord()
    record.insert(sale.setup())
    record.insert(sale.countersigned(checked: start))
    var notes = LeaseNotes()
    notes.earlyEnd = earlyEnd
    for side in 0...1 { post(.settled(sale, kept: record, notes: notes), to: side) }
    post(.workerConnected(running: [sale.trade: makeGPUs(2)]), to: 0)
  }

  var now: Timestamp { desks[0].now }
  var state: LeaseState { LeaseState(of: sale, record: desks[0].disk, now: now) }
  var agreedMinutes: [Int64] { desks.map { ($0.disk.agreedReading?.reading.gpuSeconds ?? 0) / 120 } }
  var billedMinutes: Int64 { (desks[0].disk.reading?.gpuSeconds ?? 0) / 120 }
  var objection: Objection? { desks[1].core.lease(sale.trade)?.objection }

  mutating func post(_ event: LeaseEvent, to side: Int) {
    guard side == 1 ? isRenterUp : isProviderUp else { return }
    for effect in desks[side].post(event) {
      switch effect {
      case .send(let message, _):
        if isConnected { post(.received(message, from: side == 0 ? provider.nodeID : renter.nodeID), to: 1 - side) }
      case .look(let trade): post(.looked(trade, openStream(answers: machineAnswers)), to: 1)
      case .prepare(_, _, _, _, let isPaused): isFrozen = isPaused
      case .stop(let trade): post(.worker(trade, .stopped), to: 0)
      case .refuse(_, let error): Issue.record(error)
      case .check(let ready, _): post(.checked(ready, review), to: side)
      case .probe(let trade):
        post(.entered(trade, isProviderUp && isConnected ? openStream(answers: !isFrozen) : .unreachable), to: 1)
      case .askWhetherDone(let trade): if isWorkDone { post(.done(trade), to: 0) }
      case .keep, .booked, .interrupt, .prefetch, .tell: break
      }
    }
  }

  private mutating func openStream(answers: Bool) -> EntryOutcome {
    post(.path(to: renter.nodeID, hasPath ? .streamArrived : .callFailed), to: 0)
    return !hasPath ? .noPath : answers ? .succeeded : .refused
  }

  mutating func run(to minutes: Int64) {
    while now < start + minutes * minute {
      desks[0].now = min(now + step, start + minutes * minute)
      desks[1].now = now - rentersLag
      post(.metered(sale.trade, Usage(since: since, until: min(now, sale.terms.end))), to: 0)
      for side in 0...1 { post(.timer, to: side) }
    }
  }

  /// What the renter does with a reading that the provider makes up.
  mutating func claim(minutes: Int64, at time: Int64) -> [LeaseEffect] {
    var record = LeaseRecord()
    let reading = Reading(
      trade: sale.trade, number: 1000 + minutes, time: start + time * minute, gpuSeconds: minutes * 120)
    record.insert(SignedReading(reading, by: provider, as: .provider, network: networkID))
    return desks[1].post(
      .received(LeaseMessage(trade: sale.trade, record: record), from: provider.nodeID),
      .looked(sale.trade, .succeeded))
  }
}
