import Accounts
import Leases
import Market
import NodeAPI
import Settlement
import Store

/// When the worker's GPUs could be leased, and what they have earned in that time.
struct ServiceLog: Sendable {
  /// How often a running time is written, and the longest silence of the worker within one, in milliseconds.
  private static let interval: Int64 = 60_000

  private var times: [GPUService]
  /// Where in `times` the last one of each GPU is.
  private var latest: [String: Int]

  init(_ times: [GPUService]) {
    self.times = times
    latest = Dictionary(times.enumerated().map { ($1.gpu, $0) }) { $1 }
  }

  /// Notes the GPUs that are there now, by class.
  ///
  /// - Returns: the times to write.
  mutating func note(_ gpus: [String: [String]], machine: String, nowMs now: Int64) -> [GPUService] {
    var due: [GPUService] = []
    for (gpuClass, ids) in gpus {
      for id in ids {
        if let index = latest[id], case let last = times[index].untilMs, now - last < Self.interval {
          times[index].untilMs = max(last, now)
          if now / Self.interval > last / Self.interval { due.append(times[index]) }
        } else {
          latest[id] = times.count
          times.append(GPUService(gpu: id, gpuClass: gpuClass, machine: machine, sinceMs: now, untilMs: now))
          due += times.suffix(1)
        }
      }
    }
    return due
  }

  /// A row for each month, class and machine, the latest month first.
  func earnings(_ sold: [Charge], claim: (Charge) -> Int64) -> [EarningsDocument] {
    struct Key: Hashable {
      let month: Month
      let gpuClass, machine: String
    }
    var rows: [Key: (charges: [Charge], idleMs: Int128)] = [:]
    for time in times {
      for (month, span) in Month.pieces(from: .zero + time.sinceMs, to: .zero + time.untilMs) {
        rows[Key(month: month, gpuClass: time.gpuClass, machine: time.machine), default: ([], 0)].idleMs += Int128(span)
      }
    }
    for charge in sold where charge.agreedMicros + claim(charge) > 0 {
      let (terms, machine) = (charge.sale.terms, charge.gpu.flatMap { latest[$0] }.map { times[$0].machine } ?? "")
      func key(_ month: Month) -> Key { Key(month: month, gpuClass: terms.gpuClass, machine: machine) }
      rows[key(Month(of: charge.time)), default: ([], 0)].charges.append(charge)
      guard let reading = charge.reading else { continue }
      for (month, span) in Month.pieces(from: terms.start, to: reading.time) {
        rows[key(month)]?.idleMs -=
          Int128(reading.gpuSeconds) * 1000 * Int128(span) / Int128(reading.time - terms.start)
      }
    }
    return rows.map { key, row in
      var document = EarningsDocument(
        month: "\(key.month)", gpuClass: key.gpuClass, machine: key.machine,
        soldGpuSeconds: row.charges.sum { $0.reading?.gpuSeconds ?? 0 },
        idleGpuSeconds: Int64(clamping: max(0, row.idleMs / 1000)), agreedMicros: row.charges.sum(\.agreedMicros),
        claimedMicros: row.charges.sum(claim))
      func energy(_ charge: Charge) -> Int64 { charge.reading?.evidence?.joules ?? 0 }
      let (joules, earned) = (row.charges.sum(energy), row.charges.sum { energy($0) > 0 ? $0.agreedMicros : 0 })
      if joules > 0 {
        (document.joules, document.perKwhMicros) = (
          joules, Int64(clamping: Int128(earned) * 3_600_000 / Int128(joules))
        )
      }
      return document
    }.sorted {
      ($1.month, $1.agreedMicros, $0.gpuClass, $0.machine) < ($0.month, $0.agreedMicros, $1.gpuClass, $1.machine)
    }
  }
}
