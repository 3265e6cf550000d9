import Market
import NIOCore
import WorkerCore
import WorkerProtocol

/// Serves one stream of a lease that runs in a pod.
struct PodServices: Sendable {
  let worker: ClusterWorker
  let machine: MachineName
  let held: HeldLease
  let node: NodeStream

  private var pod: String { PodPlan.name(of: held.id, on: machine) }
  private var launcher: PodLauncher { worker.launcher }

  /// Serves a stream if that is possible now.
  ///
  /// - Returns: false when the service has to wait for the container.
  func serve(_ service: WorkerStream.Service) async throws -> Bool {
    switch (service, worker.runners[pod].live) {
    case (.progress, _): try await answer(with: await progress())
    // A renter's node signs readings only for a machine that answers, and unsigned readings pause a lease.
    case (.load, nil) where download != nil: try await answer(with: loads(of: []))
    case (.erase, _) where worker.erase(held.lease.lease): try await answer(with: true)
    case (_, nil), (.erase, _?): return false
    case (.load, _?): try await serveLoad()
    case (.ssh, _?): try await serveShell()
    case (.check, let live?): try await serveCheck(live)
    case (.speed, _?): try await join(["--speed"])
    case (.activity, _?): try await join(["--activity"])
    case (.log, let live?): try await serveLog(live)
    case (.done, _?): try await answer(with: try await insideLoad().isDone == true)
    }
    return true
  }

  private func answer(with document: some Encodable) async throws {
    try await node.put(WorkerAnswer())
    try await node.put(document)
    await node.finish()
  }

  // MARK: Progress and load

  /// Kubernetes does not say how much of an image has arrived.
  private var download: ImageDownload? {
    guard let start = worker.runners[pod].start, launcher.pods[pod]?.phase == .downloading else { return nil }
    let seconds = (ContinuousClock.now - start.since).components.seconds
    return seconds < 5 ? nil : ImageDownload(image: start.image, receivedBytes: 0, seconds: seconds)
  }

  private func progress() async -> LeaseProgress {
    // Renters' nodes ask every few seconds, so the container is asked only when somebody may have been working in it.
    if worker.runners[pod].live != nil, worker.runners[pod].hasHadShell { _ = try? await sample() }
    let container = worker.runners[pod]
    let allocation = container.live == nil ? nil : worker.plan(for: held, on: machine)?.allocation
    var progress = LeaseProgress(
      download: download, outOfMemoryKills: container.formerKills + container.kills,
      memoryLimitBytes: allocation?.memoryBytes)
    if container.live != nil {
      progress.imageProblem = launcher.pods[pod]?.annotations[ClusterLabel.notice]
      progress.use = container.use
    }
    // An extension has the container that an earlier lease was sold, which proves nothing about its own profile.
    if held.id == held.lease.lease { progress.allocation = allocation }
    return progress
  }

  private func serveLoad() async throws {
    let samples: [GPUSample]
    do { samples = try await sample() } catch {
      try await node.put(WorkerAnswer(error: "the container does not answer"))
      return await node.finish()
    }
    try await answer(with: loads(of: samples))
  }

  private func loads(of samples: [GPUSample]) -> [GPULoadDocument] {
    held.gpus.enumerated().map { index, gpu in
      GPULoadDocument(id: gpu.id, loadPercent: samples.indices.contains(index) ? samples[index].loadPercent : nil)
    }
  }

  private func insideLoad() async throws -> InsideLoad {
    try WorkerJSON.decode(from: try await launcher.inside(pod, ["--load"]))
  }

  private func sample() async throws -> [GPUSample] {
    let load = try await insideLoad()
    worker.runners.change(pod) { container in
      container.kills = load.boundedKills
      container.use = load.use
      container.hasHadShell = container.shells > 0
    }
    let samples = load.boundedSamples
    if !samples.isEmpty {
      worker.post(.sampled(machine, Dictionary(uniqueKeysWithValues: zip(held.gpus.map(\.id), samples))))
    }
    return samples
  }

  // MARK: Shell, check and log

  private func serveShell() async throws {
    worker.runners.change(pod) { container in
      container.shells += 1
      container.hasHadShell = true
    }
    defer { worker.runners.change(pod) { $0.shells -= 1 } }
    try await join(["--ssh"])
  }

  /// Runs `p2pnode inside` with the stream as its input and output.
  private func join(_ arguments: [String]) async throws {
    try await node.put(WorkerAnswer())
    try await launcher.api.exec(PodLauncher.insideCommand(arguments), in: pod, input: node.inbound) {
      try await node.outbound.write($0)
    }
  }

  private func serveCheck(_ live: PodState) async throws {
    try await node.put(WorkerAnswer())
    var input = node.inbound.makeAsyncIterator()
    var line: [UInt8] = []
    while line.last != UInt8(ascii: "\n") {
      guard line.count < NodeConnection.longestLine, let bytes = try await input.next() else { return }
      line += bytes.readableBytesView
    }
    let request = try WorkerJSON.decode(GPUCheckRequest.self, from: line)

    // A problem ends the lease. A cluster that does not answer, or a container that is restarting, is no reason for that.
    do {
      let (found, products) = try await launcher.checkGPUs(in: pod, held.gpus, seed: request.seed)
      try await node.put(found)
      try await node.outbound.write(ByteBuffer(bytes: products))
    } catch let failure as KubernetesAPI.CommandFailure {
      guard launcher.pods[pod]?.uid == live.uid, launcher.pods[pod]?.isRunning == true else { return }
      try await node.put(GPUCheckDocument(gpus: [], problem: failure.description))
    }
    node.outbound.finish()
    while try await input.next() != nil {}
  }

  /// Only a start command writes to the log. Without one, the stream stays open but nothing follows the cluster's log.
  private func serveLog(_ live: PodState) async throws {
    try await node.put(WorkerAnswer())
    try await node.put(live.annotations[ClusterLabel.start].flatMap { UInt32($0) } ?? 0)
    let query = [("container", PodPlan.container), ("follow", "\(held.lease.setup.command != nil)")]
    let uri = KubernetesAPI.uri(launcher.api.path(of: .pods, pod) + "/log", query)
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { for try await _ in node.inbound {} }
      group.addTask {
        try await launcher.api.stream(.GET, uri) { try await node.outbound.write($0) }
        if held.lease.setup.command == nil { try await launcher.pods.waitForEnd(of: pod, uid: live.uid) }
      }
      try await group.next()
      group.cancelAll()
    }
  }
}
