import Market
import Settlement

/// What a renter still has of a lease whose hours are partly resold or pledged.
extension Sale {
  /// All hours that were bought.
  public var hours: Timetable { Timetable(GPUBlock(gpus: Int64(terms.gpus), start: terms.start, end: terms.end)) }

  /// The hours that the renter can use.
  public var keptHours: Timetable { hours.subtracting(withheld) }

  /// What readings can bill for the hours that the renter can use, in micro-units.
  public var keptMicros: Int64 { withheld.isEmpty ? terms.total.micros : micros(gpuSeconds: keptHours.gpuSeconds) }

  /// The renter's GPU-seconds until a moment that a reading does not bill.
  public func gpuSeconds(until time: Timestamp, beyond reading: Reading?) -> Int64 {
    max(0, gpuSeconds(from: terms.start, to: min(time, terms.end)) - (reading?.gpuSeconds ?? 0))
  }

  /// The stage at a moment: the longest span around it in which the renter has the same number of GPUs, which may be 0.
  /// Moments outside the window count as its first or last one.
  public func stage(at time: Timestamp) -> GPUBlock {
    guard !withheld.isEmpty else { return GPUBlock(gpus: Int64(terms.gpus), start: terms.start, end: terms.end) }
    let moment = min(max(time, terms.start), terms.end - 1)
    let blocks = keptHours.blocks
    let next = blocks.first { moment < $0.end }
    if let next, next.start <= moment { return next }
    let previous = blocks.last { $0.end <= moment }
    return GPUBlock(gpus: 0, start: previous?.end ?? terms.start, end: next?.start ?? terms.end)
  }

  /// Whether a ready describes the machine at a moment. Each stage may run on other GPUs.
  public func isDescribed(by ready: Ready, at time: Timestamp) -> Bool {
    stage(at: time).start <= max(ready.time, terms.start)
  }
}
