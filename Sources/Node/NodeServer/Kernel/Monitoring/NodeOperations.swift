import Dispatch
import Foundation
import NodeAPI
import NodeCore
import NodeFiles
import NodeMetrics
import ServiceLifecycle
import Synchronization

/// The node's condition for status, metrics, `/health` and `/ready`.
final class NodeOperations: Service {
  let instruments: NodeInstruments
  /// Why the last reload failed; nil if it did not.
  let configurationTrouble = Mutex<String?>(nil)
  let features: [any NodeFeature]
  let probe = WriterProbe { answer in WriterActor.post { answer() } }
  private let runtime: NodeRuntime
  private let log: NodeLog
  private let machine: MachineFigures
  private let isBootstrap: Bool
  private let hub: EventHub
  private let sampler: RateSampler

  init(_ context: NodeContext, features: [any NodeFeature], log: NodeLog) {
    self.features = features
    self.log = log
    hub = context.events
    isBootstrap = context.isBootstrap
    runtime = context.node
    instruments = runtime.instruments
    machine = MachineFigures(directory: context.directory.path)
    sampler = RateSampler(registry: instruments.registry)
  }

  /// Samples the rates until the node stops.
  func run() async throws {
    sampler.sample()
    await Periodic.run(every: RateSampler.pause) { self.sampler.sample() }
  }

  // MARK: Status

  /// Adds the figures that are not the core's.
  func addStatus(to status: inout StatusDocument) async {
    let figures = await runtime.figures()
    let registry = instruments.registry
    let dropped = [
      "verification": registry.value(of: "p2pnode_entries_verified_total", ["unchecked"]),
      "history": registry.total(of: "p2pnode_history_requests_refused_total"),
      "sending_bytes": registry.total(of: "p2pnode_messages_shed_total"),
      "events_bytes": registry.total(of: "p2pnode_event_resets_total"),
      "log_bytes": registry.total(of: "p2pnode_log_lines_dropped_total"),
    ]
    func queue(_ name: String, _ length: Int, limit: Int?) -> QueueDocument {
      QueueDocument(name: name, length: Int64(length), bound: limit.map(Int64.init), dropped: dropped[name])
    }
    var queues = waiting(figures).map { queue($0.name, $0.count, limit: nil) }
    queues += bytes(figures).map { queue("\($0.name)_bytes", $0.count, limit: $0.limit) }
    for gauge in figures.gauges where gauge.name.hasPrefix("entries_waiting") {
      queues.append(queue(gauge.name, gauge.value, limit: gauge.limit))
    }
    status.queues = queues
    status.disk = machine.disk
    status.residentBytes = machine.residentBytes
    status.rates = sampler.rates
  }

  // MARK: Health

  /// The answer when all is well.
  var health: HealthDocument { HealthDocument(isResting: runtime.isResting) }

  /// Why the node is not ready to trade; empty when it is.
  func obstacles() async -> [String] {
    guard await probe.responds() else { return [probe.complaint] }
    return obstacles(await runtime.figures().core)
  }

  private func obstacles(_ core: CoreFigures) -> [String] {
    var obstacles: [String] = []
    if core.state != .running { obstacles.append("the node is \(core.state.rawValue), not running") }
    if let obstacle = core.obstacle { obstacles.append("\(obstacle)") }
    if let trouble = core.storeTrouble { obstacles.append("cannot write to the database: \(trouble)") }
    if core.peerCount == 0, !core.hasNobodyToAsk, !isBootstrap, !core.isResting {
      obstacles.append("no peers are connected, and this node is not a bootstrap node")
    }
    // A bootstrap node without peers has to be ready, or nobody would be sent to it.
    if core.peerCount > 0, let catchUp = core.catchUp.map(CatchUpDocument.init(of:)), catchUp.isBookPartial {
      obstacles.append("the node is \(catchUp.summary)")
    }
    return obstacles
  }

  // MARK: Metrics

  /// The metrics in Prometheus' text format. Without the core's and the runtime's figures when the writer does not
  /// respond.
  func metricsText() async -> String {
    var samples = machine.samples
    samples.append(
      MetricSample("p2pnode_build_info", [Version.current, Version.commit ?? "development"], isTrue: true))
    samples.append(MetricSample("p2pnode_queue_bytes", ["log"], log.output.waitingBytes))
    samples.append(MetricSample("p2pnode_queue_limit_bytes", ["log"], LogOutput.maximumBytes))
    guard await probe.responds() else {
      samples.append(MetricSample("p2pnode_ready", isTrue: false))
      return instruments.registry.text(adding: samples)
    }
    let figures = await runtime.figures()
    samples.append(MetricSample("p2pnode_event_listeners", hub.figures.listeners))
    samples += queueSamples(figures) + MetricSample.core(figures.core) + MetricSample.runtime(figures)
    for feature in features { samples += await feature.samples() }
    samples.append(MetricSample("p2pnode_ready", isTrue: obstacles(figures.core).isEmpty))
    samples += [
      ("store", figures.core.storeTrouble), ("clock", runtime.clock.trouble),
      ("configuration", configurationTrouble.withLock { $0 }),
    ].map { MetricSample("p2pnode_trouble", [$0.0], isTrue: $0.1 != nil) }
    return instruments.registry.text(adding: samples)
  }

  private func queueSamples(_ figures: RuntimeFigures) -> [MetricSample] {
    waiting(figures).map { MetricSample("p2pnode_queue_length", [$0.name], $0.count) }
      + bytes(figures).filter { $0.name != "log" }.flatMap { queue in
        [MetricSample("p2pnode_queue_bytes", [queue.name], queue.count)]
          + (queue.limit.map { [MetricSample("p2pnode_queue_limit_bytes", [queue.name], $0)] } ?? [])
      }
  }

  /// The length of each queue.
  private func waiting(_ figures: RuntimeFigures) -> [(name: String, count: Int)] {
    [
      ("writer_events", figures.inbox.events), ("writer_entries", figures.inbox.entries),
      ("writer_messages", figures.inbox.messages), ("verification", figures.verificationCount),
      ("store", figures.store.entries), ("parked_messages", figures.parkedCount), ("history", figures.historyCount),
      ("commands", figures.commandCount), ("events", hub.figures.events),
    ]
  }

  /// The bytes in queues that are counted in bytes, with their limits.
  private func bytes(_ figures: RuntimeFigures) -> [(name: String, count: Int, limit: Int?)] {
    [
      ("store", figures.store.byteCount, StoreWriter.maximumBytes), ("sending", figures.sendingBytes, nil),
      ("log", log.output.waitingBytes, LogOutput.maximumBytes),
      ("events", hub.figures.byteCount, EventLog.maximumBytes),
    ]
  }
}
