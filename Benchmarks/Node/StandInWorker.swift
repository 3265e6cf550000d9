import Foundation
import GPUChecks
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeProcesses
import WorkerProtocol

/// A worker without containers. It speaks the worker's socket protocol, so a real node prepares, checks and meters
/// leases on it.
final class StandInWorker: Sendable {
  private let listener: any Channel

  /// Listens at `path` as a machine with so many GPUs.
  init(path: String, gpus: Int) async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.any()
    let machine = loop.submit { NIOLoopBound(Machine(gpus: WorkerProcess.standIns(gpus)), eventLoop: loop) }
    listener = try await ServerBootstrap(group: loop)
      .childChannelInitializer { channel in
        machine.flatMapThrowing { try channel.pipeline.syncOperations.addHandler(Connection(machine: $0.value)) }
      }
      .bind(unixDomainSocketPath: path).get()
  }

  /// Stops listening. Open connections end with the node's process.
  func stop() async throws { try await listener.close() }
}

/// The GPUs and the leases that run on them.
private final class Machine {
  let gpus: [LeasedGPUDocument]
  private(set) var leases: [WorkerLeaseID: (gpus: [LeasedGPUDocument], sinceMs: Timestamp)] = [:]

  init(gpus: [LeasedGPUDocument]) { self.gpus = gpus }

  private var nowMs: Timestamp { Timestamp(Date()) }

  var meters: WorkerMessage {
    let meters = leases.mapValues { lease in
      var meter = LeaseMeter(atMs: lease.sinceMs)
      meter.untilMs = nowMs
      return meter
    }
    return .meters(MeterReport(meters: meters, machine: "stand-in", uses: []))
  }

  /// Carries out a command, and returns the report about it, if there is one.
  func carryOut(_ command: WorkerCommand) -> WorkerMessage? {
    if case .stop(let id) = command {
      leases[id] = nil
      return .lease(id, .stopped(reason: nil))
    }
    guard case .prepare(let wanted) = command else { return nil }
    if leases[wanted.lease] == nil {
      let taken = Set(leases.values.flatMap(\.gpus))
      let free = gpus.filter { wanted.among.contains($0.id) && !taken.contains($0) }
      guard free.count >= wanted.gpus else { return .lease(wanted.lease, .busy(reason: "its GPUs are taken")) }
      leases[wanted.lease] = (Array(free.prefix(Int(wanted.gpus))), nowMs)
    }
    return .lease(wanted.lease, .prepared(leases[wanted.lease]?.gpus ?? []))
  }
}

/// One connection from the node: the control connection, or a service of a lease.
private final class Connection: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// What the next line from the node is.
  private enum Expected {
    case greeting
    case command
    case checkRequest([LeasedGPUDocument])
    case nothing
  }

  private static let newline = UInt8(ascii: "\n")

  private let machine: Machine
  private var expected = Expected.greeting
  private var received = ByteBuffer()

  init(machine: Machine) { self.machine = machine }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    received.writeImmutableBuffer(unwrapInboundIn(data))
    do {
      while let end = received.readableBytesView.firstIndex(of: Self.newline),
        let line = received.readBytes(length: end + 1 - received.readerIndex)
      {
        try take(line, on: context.channel)
      }
    } catch {
      // The node logs that its worker is gone, and the benchmark then fails with that log.
      context.close(promise: nil)
    }
    received.discardReadBytes()
  }

  private func take(_ line: [UInt8], on channel: any Channel) throws {
    switch expected {
    case .greeting:
      let greeting: WorkerGreeting = try NodeJSON.decode(from: line)
      if case .stream(let stream) = greeting {
        try serve(stream, on: channel)
      } else {
        try beginControl(on: channel)
      }
    case .command:
      if let report = machine.carryOut(try NodeJSON.decode(TimedCommand.self, from: line).command) {
        try send(report, on: channel)
      }
    case .checkRequest(let gpus):
      let request: GPUCheckRequest = try NodeJSON.decode(from: line)
      try send(GPUCheckDocument(gpus: gpus), on: channel)
      guard let seed = request.seed else { return }
      let products = gpus.indices.flatMap { CapacityCheck(seed: seed, gpu: $0).product() }
      channel.writeAndFlush(ByteBuffer(bytes: products), promise: nil)
    case .nothing: break
    }
  }

  private func beginControl(on channel: any Channel) throws {
    expected = .command
    try send(WorkerAnswer(), on: channel)
    let running = machine.leases.mapValues { $0.gpus.map(\.id) }
    var status = MachineStatus(.ready)
    status.specification = MachineSpecification(perGpu: ResourcesDocument(), maximumDiskBytes: 0)
    try send(WorkerMessage.machine(MachineReport(gpus: machine.gpus, running: running, status: status)), on: channel)
    sendMeters(on: channel)
  }

  /// Sends the meters once a second, for as long as the connection lasts.
  private func sendMeters(on channel: any Channel) {
    guard channel.isActive else { return }
    channel.eventLoop.assumeIsolated().scheduleTask(in: .seconds(1)) {
      try self.send(self.machine.meters, on: channel)
      self.sendMeters(on: channel)
    }
  }

  private func serve(_ stream: WorkerStream, on channel: any Channel) throws {
    expected = .nothing
    guard let gpus = machine.leases[stream.lease]?.gpus else {
      return try send(WorkerAnswer(error: "the lease does not run"), on: channel)
    }
    try send(WorkerAnswer(), on: channel)
    switch stream.service {
    case .check: expected = .checkRequest(gpus)
    case .load: try send(gpus.map { GPULoadDocument(id: $0.id, loadPercent: 100) }, on: channel)
    case .progress: try send(LeaseProgress(), on: channel)
    case .done: try send(false, on: channel)
    case .activity: try send(ContainerActivity(), on: channel)
    // The number of the container's start. Its log stays empty.
    case .log: try send(1, on: channel)
    case .ssh, .speed, .erase: channel.close(promise: nil)
    }
  }

  private func send(_ document: some Encodable, on channel: any Channel) throws {
    channel.writeAndFlush(ByteBuffer(bytes: try NodeJSON.encode(document) + [Self.newline]), promise: nil)
  }
}
