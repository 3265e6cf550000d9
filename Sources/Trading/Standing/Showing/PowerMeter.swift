import Market
import NodeAPI
import WorkerProtocol

/// Adds up what the worker reports: what each GPU draws, what the day has cost, and what a power event has saved.
package struct PowerMeter: Codable, Equatable, Sendable {
  /// A mean that changes after the first minute and then once an hour, in steps of 10 W, since prices change with it.
  private struct Mean: Codable, Equatable {
    var watts: Int64?
    var millijoules: Int64 = 0
    var milliseconds: TimeSpan = 0

    mutating func add(_ sample: Int64, for span: TimeSpan) {
      (millijoules, milliseconds) = (millijoules + sample * span.milliseconds, milliseconds + span)
      if milliseconds >= (watts == nil ? .minute : .hour) {
        self = Mean(watts: (millijoules / milliseconds.milliseconds + 9) / 10 * 10)
      }
    }
  }

  /// Money is in billionths, since a second costs so little.
  private struct Sum: Codable, Equatable {
    var milliseconds: TimeSpan = 0
    var millijoules: Int64 = 0
    var costNanos: Int64 = 0
    var earnedNanos: Int64 = 0
  }

  /// A report says nothing of a longer time than this.
  private static let longestSpan: TimeSpan = 15_000

  /// By GPU.
  private var underLoad: [String: Mean] = [:]
  private var atIdleWork: [String: Mean] = [:]
  /// By use.
  private var day: [String: Sum] = [:]
  private var lastMs: Timestamp = 0
  /// The power event that goes on.
  package var event: ShedReportDocument?

  package init() {}

  /// The most that one of some GPUs was measured to draw. A lease may get any of them.
  package func watts(of gpus: [String], isIdle: Bool) -> Int64? {
    gpus.compactMap { (isIdle ? atIdleWork : underLoad)[$0]?.watts }.max()
  }

  /// Counts the time since the last report.
  package mutating func note(_ devices: [GPUClassIndex: [GPUUseDocument]], in situation: Situation, at time: Timestamp)
  {
    if lastMs < situation.calendar.midnight(before: time) { day = [:] }
    let span = time - lastMs
    lastMs = time
    guard (1...Self.longestSpan).contains(span), !devices.isEmpty else { return }
    let shedIndexes = Dictionary((event?.gpus ?? []).enumerated().map { ($1.id, $0) }) { $1 }
    let price = situation.tariff?.price(at: time, calendar: situation.calendar) ?? 0
    for (gpuClass, gpus) in devices {
      for gpu in gpus {
        let watts = Self.watts(of: gpu, gpuClass, situation.genesis)
        if gpu.watts != nil, gpu.loadPercent ?? 0 >= 50 {
          if gpu.use == .idle {
            atIdleWork[gpu.id, default: Mean()].add(watts, for: span)
          } else {
            underLoad[gpu.id, default: Mean()].add(watts, for: span)
          }
        }
        let millijoules = (watts + (gpu.use == .off ? 0 : situation.overheadWatts)) * span.milliseconds
        var sum = day[gpu.use.rawValue] ?? Sum()
        sum.milliseconds += span
        sum.millijoules += millijoules
        sum.costNanos += Int64(clamping: Int128(millijoules) * Int128(price) / 3_600_000)
        if gpu.use == .idle { sum.earnedNanos += (situation.idleEarnings[gpuClass] ?? 0) * span / 3600 }
        day[gpu.use.rawValue] = sum
        if let index = shedIndexes[gpu.id] { event?.observe(at: index, watts: watts, for: span, until: time) }
      }
    }
    guard var report = event else { return }
    report.addUp()
    if report.idleEndedMs == nil, !devices.values.joined().contains(where: report.isShedding) {
      report.idleEndedMs = time
    }
    event = report
  }

  /// The day so far, with what the leases have earned in it.
  package func today(leaseMicros: Int64) -> [DaySumDocument] {
    (day.isEmpty && leaseMicros == 0 ? [] : ["lease", "idle", "off"]).map { use in
      let sum = day[use] ?? Sum()
      return DaySumDocument(
        use: use, gpuSeconds: sum.milliseconds / 1000, joules: sum.millijoules / 1000, costMicros: sum.costNanos / 1000,
        earnedMicros: use == "lease" ? leaseMicros : sum.earnedNanos / 1000)
    }
  }

  fileprivate static func watts(of gpu: GPUUseDocument, _ gpuClass: GPUClassIndex, _ genesis: Genesis) -> Int64 {
    gpu.watts ?? (gpu.use == .off ? 0 : genesis.gpuClass(at: gpuClass).boardPowerWatts)
  }
}

extension ShedReportDocument {
  /// Begins a power event, with what idle work and interruptible leases draw now as its baseline.
  ///
  /// - Parameter interruptible: the ids of those leases' GPUs.
  package init(
    cause: String, machines: [String]? = nil, onlyGPUs: [String]? = nil, _ devices: [GPUClassIndex: [GPUUseDocument]],
    interruptible: Set<String> = [], genesis: Genesis, at time: Timestamp
  ) {
    self.init(
      format: ShedReportDocument.formatName, network: "", node: "", cause: cause, startMs: time,
      withdrawnGpuSeconds: 0, gpus: [], watts: 0, joules: 0)
    self.machines = machines
    onlyGpus = onlyGPUs
    gpus = devices.sorted { $0.key < $1.key }.flatMap { gpuClass, gpus in
      let leased = gpus.filter {
        $0.use == .lease && interruptible.contains($0.id) && concerns(gpu: $0.id)
      }
      return (gpus.filter(isShedding) + leased).map { gpu in
        var shed = ShedGPUDocument(
          id: gpu.id, measuredBy: gpu.watts.flatMap { _ in gpu.source } ?? ShedReportDocument.estimate,
          wattsBefore: PowerMeter.watts(of: gpu, gpuClass, genesis), joules: 0, observedMs: 0)
        shed.interrupted = gpu.use == .lease
        return shed
      }
    }
  }

  /// Whether the event concerns a whole machine.
  package func concerns(_ name: MachineName) -> Bool {
    guard onlyGpus == nil else { return false }
    return machines?.contains(name.description) ?? true
  }

  package func concerns(gpu id: String) -> Bool { onlyGpus?.contains(id) ?? concerns(MachineName(ofGPU: id)) }

  /// Whether a GPU does idle work that the event ends.
  fileprivate func isShedding(_ gpu: GPUUseDocument) -> Bool {
    gpu.use == .idle && concerns(gpu: gpu.id)
  }

  fileprivate mutating func observe(at index: Int, watts draw: Int64, for span: TimeSpan, until time: Timestamp) {
    let span = min(span, time - startMs)
    guard span > 0 else { return }
    gpus[index].observedMs += span
    gpus[index].joules += (draw * span.milliseconds + 500) / 1000
  }

  fileprivate mutating func addUp() {
    watts = gpus.filter { $0.observedMs > 0 }.reduce(0) {
      $0 + $1.wattsBefore - $1.joules * 1000 / $1.observedMs.milliseconds
    }
    joules = gpus.reduce(0) { $0 + $1.wattsBefore * $1.observedMs.milliseconds / 1000 - $1.joules }
  }
}
