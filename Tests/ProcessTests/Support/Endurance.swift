import Foundation
import NIOCore
import NIOPosix
import NodeCrypto
import Synchronization
import Testing

/// Honest peers of a node, whose round trips show how an attack affects it.
struct HonestPeers {
  private static let count = 4
  /// Between two pings, which the peers send in turn.
  private static let interval = TimeAmount.microseconds(2500)

  private let peers: [LivePeer]
  private let loop: any EventLoop

  /// Connects the peers, which use `group` alone.
  init(of node: TestNode, network: NetworkID, group: MultiThreadedEventLoopGroup) async throws {
    let address = try await node.address()
    peers = (0..<Self.count).map { _ in LivePeer(network: network, group: group) }
    loop = group.next()
    for peer in peers { try await peer.connect(to: address) }
  }

  /// Whether all are connected.
  var areConnected: Bool { peers.allSatisfy(\.isConnected) }

  /// The 99th percentile of the round trips in one phase, and the node's most resident memory during it.
  func measure(_ node: TestNode, pings: Int) async throws -> Phase {
    for peer in peers { _ = peer.takeRoundTrips() }
    let done = loop.makePromise(of: Void.self)
    let peak = Mutex(0)
    let peers = peers
    let left = NIOLoopBoundBox.makeBoxSendingValue(pings, eventLoop: loop)
    loop.scheduleRepeatedTask(initialDelay: .zero, delay: Self.interval) { task in
      guard left.value > 0 else {
        task.cancel()
        return done.succeed()
      }
      left.value -= 1
      peers[left.value % peers.count].ping()
      guard left.value.isMultiple(of: peers.count) else { return }
      let resident = node.residentByteCount
      peak.withLock { $0 = max($0, resident) }
    }
    try await done.futureResult.get()
    // Unanswered pings count with the time that they have waited.
    try? await eventually("the pings are answered", within: .seconds(5)) { !peers.contains { $0.isWaiting } }
    let trips = peers.flatMap { $0.takeRoundTrips() }.sorted()
    guard !trips.isEmpty else { throw TimeoutError(description: "no ping was sent") }
    return Phase(p99: trips[(trips.count - 1) * 99 / 100], residentByteCount: peak.withLock { $0 })
  }

  func shutdown() async {
    for peer in peers { await peer.shutdown() }
  }

  /// The measurements of one phase.
  struct Phase {
    let p99: TimeAmount
    let residentByteCount: Int
  }
}

/// The limits that a node has to keep during an attack.
enum Endurance {
  /// The most additional resident memory.
  static let maximumGrowth = 64 << 20
  /// The most by which the 99th percentile of the honest peers' round trips may grow, as a factor.
  static let maximumRatio: Int64 = 2
  /// Round trips below this always pass, because a few milliseconds are chance on a shared machine. A node of a debug
  /// build takes some fifty times as long for an entry, so for it the limit only shows that peers are still answered.
  /// `make attacks` measures an optimized node.
  static let floor: TimeAmount = NodeBinary.isOptimized ? .milliseconds(10) : .seconds(2)
  /// Enough for a 99th percentile that does not depend on a single round trip.
  private static let pings = 600
  /// For a debug build the limit is the floor, far above any calm round trip. The phase after an attack stays whole: the
  /// peers have to stay connected through it.
  private static let pingsBefore = NodeBinary.isOptimized ? pings : 100

  /// Compares calm phases with one during an attack.
  ///
  /// The honest peers must stay connected. There is a calm phase before and one after the attack, and the quicker of
  /// the two counts. Other processes can spoil the times, so these get a second attempt; the memory does not.
  static func expect(
    _ node: TestNode, network: NetworkID, withstands makeAttack: (NetworkID) -> Attack
  ) async throws {
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let attackers = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    // Real attackers have their own machines. Here they share the node's, and only get idle processor time.
    _ = try await attackers.next().submit {
      var parameters = sched_param()
      return sched_setscheduler(0, idlePolicy, &parameters)
    }.get()
    let honest = try await HonestPeers(of: node, network: network, group: group)
    let address = try await node.address()
    let executor = LoopExecutor(loop: attackers.next())
    do {
      for attempt in 1...2 {
        let attack = makeAttack(network)
        let calm = try await honest.measure(node, pings: pingsBefore)
        let attacker = Attacker(address: address, network: network, group: attackers)
        async let attacking: Void = withTaskExecutorPreference(executor) { try await attack.run(attacker) }
        let attacked = try await honest.measure(node, pings: pings)
        attacker.stop()
        try await attacking
        let behind = try await honest.measure(node, pings: pings)
        let quiet = min(calm.p99, behind.p99)
        let limit = max(floor, .nanoseconds(maximumRatio * quiet.nanoseconds))
        let growth = attacked.residentByteCount - calm.residentByteCount
        show(
          "round trip p99: calm \(calm.p99.nanoseconds / 1000) and \(behind.p99.nanoseconds / 1000) µs, "
            + "attacked \(attacked.p99.nanoseconds / 1000) µs; resident: calm \(calm.residentByteCount >> 10) KiB, "
            + "attacked \(attacked.residentByteCount >> 10) KiB; \(attacker.summary)")
        #expect(attacker.attempts > 0, "there was no attack")
        #expect(growth <= maximumGrowth)
        #expect(honest.areConnected)
        if attacked.p99 <= limit { break }
        #expect(attempt < 2, "the 99th percentile is \(attacked.p99); allowed: \(limit), in calm it is \(quiet)")
      }
    } catch {
      await honest.shutdown()
      throw error
    }
    await honest.shutdown()
    for group in [group, attackers] { try await group.shutdownGracefully() }
  }

  /// Linux's `SCHED_IDLE`, which Swift does not import: the thread runs only when no other wants to.
  private static let idlePolicy: Int32 = 5

  private static func show(_ line: String) {
    if ProcessInfo.processInfo.environment["P2PNODE_SHOW_ROUND_TRIPS"] != nil { print(line) }
  }
}

/// Runs tasks on an event loop and yields after each step, because even an idle thread may otherwise use a whole time
/// slice.
private final class LoopExecutor: TaskExecutor {
  private let loop: any EventLoop

  init(loop: any EventLoop) {
    self.loop = loop
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    loop.execute {
      job.runSynchronously(on: self.asUnownedTaskExecutor())
      sched_yield()
    }
  }
}

extension TestNode {
  /// The resident memory of the node's process in bytes; 0 when it does not run.
  var residentByteCount: Int {
    guard let identifier = processIdentifier,
      let status = try? String(contentsOfFile: "/proc/\(identifier)/status", encoding: .utf8),
      let line = status.split(separator: "\n").first(where: { $0.hasPrefix("VmRSS:") }),
      let kibibytes = line.split(whereSeparator: \.isWhitespace).compactMap({ Int($0) }).first
    else { return 0 }
    return kibibytes << 10
  }
}
