import Dispatch
import Synchronization

/// Reads which GPUs this machine has.
///
/// It runs in the process that asks, never in the node: a driver that hangs or a library that crashes then fails one
/// command and not the node, and the node needs no access to the devices.
public enum HardwareProbe {
  /// How long each source may take. A driver needs up to 30 s to wake eight idle GPUs.
  public static let deadline = Duration.seconds(40)

  /// Asks every source, at the same time.
  ///
  /// - Parameter limit: how long each may take; one that takes longer is reported as failed.
  public static func read(within limit: Duration = deadline) async -> HardwareReport {
    async let nvml = bounded(.nvml, limit) { NVMLProbe.read() }
    async let rocm = bounded(.rocmSMI, limit + .seconds(1)) { AMDProbe.read(within: limit) }
    let findings = [await nvml, await rocm]
    return HardwareReport(devices: findings.flatMap(\.devices), sources: findings.map(\.report))
  }

  /// The result of one source.
  struct Finding: Sendable {
    var devices: [GPUDevice] = []
    var report: SourceReport
  }

  /// Runs `probe` on its own thread, which is abandoned when the time is over: a call into a driver cannot be
  /// interrupted.
  static func bounded(
    _ source: HardwareSource, _ limit: Duration, _ probe: @escaping @Sendable () -> Finding
  ) async -> Finding {
    await withCheckedContinuation { continuation in
      let waiting = Mutex(Optional(continuation))
      // Whichever comes first resumes the task: the result or the deadline.
      let end: @Sendable (Finding) -> Void = { finding in waiting.withLock { $0.take() }?.resume(returning: finding) }
      DispatchQueue(label: "p2pnode.hardware.\(source.rawValue)").async { end(probe()) }
      DispatchQueue.global().asyncAfter(deadline: .now() + .milliseconds(Int(limit / .milliseconds(1)))) {
        let reason = "it did not respond within \(limit.components.seconds) s; the driver may be hung"
        end(Finding(source, .failed(reason)))
      }
    }
  }
}

extension HardwareProbe.Finding {
  init(_ source: HardwareSource, _ outcome: SourceReport.Outcome, devices: [GPUDevice] = [], problems: [String] = []) {
    self.init(devices: devices, report: SourceReport(source, outcome))
    report.problems = problems
  }
}
