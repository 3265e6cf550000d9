import Accounts
import Leases
import Market
import NodeAPI
import Payments
import Settlement
import Store

/// When the worker's GPUs could be leased, and what they have earned in that time.
struct ServiceLog: Sendable {
  /// How often a running time is written, and the longest silence of the worker within one, in milliseconds.
  private static let interval: TimeSpan = 60_000

  private var times: [GPUService]
  /// Where in `times` the last one of each GPU is.
  private var latest: [String: Int]

  init(_ times: [GPUService]) {
    self.times = times
    latest = Dictionary(times.enumerated().map { ($1.gpu, $0) }) { $1 }
  }

  /// Notes the GPUs that are there now, by class.
  ///
  /// - Parameter machine: the machine's name; empty for a cluster, whose GPUs name their machines.
  /// - Returns: the times to write.
  mutating func note(_ gpus: [String: [String]], machine: String, nowMs now: Timestamp) -> [GPUService] {
    var due: [GPUService] = []
    for (gpuClass, ids) in gpus {
      for id in ids {
        if let index = latest[id], case let last = times[index].untilMs, now - last < Self.interval {
          times[index].untilMs = max(last, now)
          if now.roundedDown(to: Self.interval) > last.roundedDown(to: Self.interval) { due.append(times[index]) }
        } else {
          latest[id] = times.count
          let name = machine.isEmpty ? MachineName(ofGPU: id).description : machine
          times.append(GPUService(gpu: id, gpuClass: gpuClass, machine: name, sinceMs: now, untilMs: now))
          due += times.suffix(1)
        }
      }
    }
    return due
  }

  /// How many GPUs could be leased at each moment of a period.
  func timetable(in period: Period) -> Timetable {
    let blocks = times.map {
      GPUBlock(gpus: 1, start: max(period.since, $0.sinceMs), end: min(period.until, $0.untilMs))
    }
    return Timetable(summing: blocks.filter { $0.start < $0.end })
  }

  /// A row for each month, class and machine, and rows for each month's other sources. The latest month comes first.
  func earnings(
    _ sales: [SalesEntry], adjustments: [Income.Adjustment] = [], booked: [(charge: Charge, micros: Int64)] = []
  ) -> [EarningsDocument] {
    var rows: [EarningsRow.Key: EarningsRow] = [:]
    for time in times {
      for (month, span) in Month.pieces(from: time.sinceMs, to: time.untilMs) {
        let key = EarningsRow.Key(month: month, source: .leases, gpuClass: time.gpuClass, machine: time.machine)
        rows[key, default: EarningsRow()].idleMilliseconds += Int128(span)
      }
    }
    for entry in sales where entry.micros != 0 || entry.claimedMicros > 0 {
      var key = rowKey(of: entry)
      rows[key, default: EarningsRow()].entries.append(entry)
      // A lease is booked in one month, but it keeps its GPUs busy in every month in which it runs.
      guard let charge = entry.charge, let reading = charge.reading else { continue }
      let start = charge.sale.terms.start
      for (month, span) in Month.pieces(from: start, to: reading.time) {
        key.month = month
        rows[key]?.idleMilliseconds -= Int128(reading.gpuSeconds) * 1000 * Int128(span) / Int128(reading.time - start)
      }
    }
    for (charge, micros) in booked { rows[rowKey(of: charge), default: EarningsRow()].bookings.append(micros) }
    for adjustment in adjustments {
      let key = EarningsRow.Key(month: Month(of: adjustment.time), source: .init(adjustment.kind))
      rows[key, default: EarningsRow()].adjustments.append(adjustment)
    }
    return rows.map { $1.document(for: $0) }.sorted { left, right in
      (right.month, left.source, right.agreedMicros, left.gpuClass, left.machine)
        < (left.month, right.source, left.agreedMicros, right.gpuClass, right.machine)
    }
  }

  private func rowKey(of charge: Charge) -> EarningsRow.Key {
    let machine = charge.gpu.flatMap { latest[$0] }.map { times[$0].machine } ?? ""
    return .init(month: Month(of: charge.time), source: .leases, gpuClass: charge.sale.terms.gpuClass, machine: machine)
  }

  private func rowKey(of entry: SalesEntry) -> EarningsRow.Key {
    switch entry.source {
    case .lease(let charge): rowKey(of: charge)
    case .unmeteredSale: .init(month: entry.month, source: .unmetered)
    case .correction: .init(month: entry.month, source: .corrections)
    case .withheldHours: .init(month: entry.month, source: .withheld)
    case .resale: .init(month: entry.month, source: .resales)
    }
  }
}

/// What belongs to one row of `earnings`.
private struct EarningsRow {
  struct Key: Hashable {
    var month: Month
    let source: EarningsDocument.Source
    var gpuClass = ""
    var machine = ""
  }

  private static let joulesPerKilowattHour: Int128 = 3_600_000

  var entries: [SalesEntry] = []
  var idleMilliseconds: Int128 = 0
  var adjustments: [Income.Adjustment] = []
  var bookings: [Int64] = []

  func document(for key: Key) -> EarningsDocument {
    var document = EarningsDocument(
      month: "\(key.month)", source: key.source, gpuClass: key.gpuClass, machine: key.machine,
      soldGpuSeconds: entries.sum { $0.charge?.reading?.gpuSeconds ?? 0 },
      idleGpuSeconds: Int64(clamping: max(0, idleMilliseconds / 1000)),
      agreedMicros: entries.sum(\.micros) + adjustments.sum(\.micros),
      taxMicros: entries.sum(\.taxMicros) + adjustments.sum(\.taxMicros), claimedMicros: entries.sum(\.claimedMicros))
    if !bookings.isEmpty { document.bookedMicros = bookings.sum(\.self) }
    let measured = entries.filter { $0.joules > 0 }
    guard !measured.isEmpty else { return document }
    let joules = measured.sum(\.joules)
    document.joules = joules
    document.perKwhMicros = Int64(
      clamping: Int128(measured.sum(\.micros)) * Self.joulesPerKilowattHour / Int128(joules))
    return document
  }
}

extension EarningsDocument.Source {
  fileprivate init(_ kind: Income.Adjustment.Kind) {
    self =
      switch kind {
      case .passedOn: .passedOn
      case .share: .shares
      case .interest: .interest
      case .gas: .gas
      case .routing: .routing
      }
  }
}

extension SalesEntry {
  fileprivate var charge: Charge? {
    if case .lease(let charge) = source { charge } else { nil }
  }

  fileprivate var joules: Int64 { charge?.reading?.evidence?.joules ?? 0 }
}
