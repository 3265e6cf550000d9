import Glibc

/// A part of the report that can be measured alone.
protocol Section {
  /// The name for `--only`, which the names of its rows begin with.
  var name: String { get }
  /// Measures its rows. Must run on the main thread: memory that another thread has freed would still count as resident.
  @MainActor func measure(progress: Progress) async throws -> [Row]
}

/// Something to run several times, in turn with others, so that a slow minute of the machine does not fall on one of
/// them alone.
protocol Workload {
  /// The name in its section.
  var name: String { get }
  /// Runs it once more.
  mutating func run()
  /// The rows of all runs so far, their names without the section's.
  var rows: [Row] { get }
}

/// The history of a provider and its main renter.
struct YearSize: Hashable, Sendable {
  /// Between the two nodes.
  var trades: Int
  /// Of each of them.
  var openOrders: Int
  /// Further renters, with one lease each.
  var customers: Int

  /// How many times as large a busy year is as the one that it is compared with.
  static let growth: Int = 10

  var tenth: YearSize {
    YearSize(trades: trades / Self.growth, openOrders: openOrders / Self.growth, customers: customers / Self.growth)
  }
}

/// How large the workloads are.
struct Scale: Hashable, Sendable {
  /// Operations of the two mixed plain workloads, and the live orders that these keep.
  var plainOperations: Int
  var smallLive: Int
  var largeLive: Int
  /// Resting adds of the plain workload.
  var restingAdds: Int
  /// Sweeps of the plain workload.
  var sweeps: Int
  /// Offers and bids of the rectangle workloads, and operations of the mixed one.
  var rectangleOffers: Int
  var rectangleBids: Int
  var mixedOperations: Int
  /// Every so many bids, the plain walk answers one too.
  var walkEvery: Int
  /// Live orders at which the growth is measured, and the operations of each kind there.
  var growthSizes: [Int]
  var growthOperations: Int
  /// Orders of the rebuild.
  var rebuiltOrders: Int
  /// Orders that expire.
  var expiringOrders: Int
  /// Live orders of the book whose digest is taken, and changes to it.
  var digestOrders: Int
  var digestChanges: Int
  /// Days of the real demand.
  var replayDays: Int64
  /// Receipts that are verified.
  var receipts: Int
  /// Entries with one operation, and operations in entries of 256, that a node takes in.
  var ingestedEntries: Int
  var ingestedOperations: Int
  /// Trades that two nodes settle one by one, and bids that are all open at once.
  var settledTrades: Int
  var tradedBids: Int
  /// Trades at the reference market's rate, during which a bystander's disk is watched.
  var watchedTrades: Int
  /// Orders that a node catches up with, beside etcd.
  var caughtUpOrders: Int
  var year: YearSize
  /// The leases that two nodes have with each other, in the two histories that are compared.
  var shortHistory: Int
  var longHistory: Int
  /// What one run measures on top of a history: leases that are metered for a time.
  var runningLeases: Int
  var readingSeconds: Int
  /// How long nodes are watched that have nothing to do.
  var idleSeconds: Int64
  /// The size of the simulated cluster, and how long its node and its worker are watched.
  var clusterMachines: Int
  var clusterSeconds: Int64
  /// What a program copies through two nodes, and how many keys it sends.
  var streamedMiB: Int
  var keystrokes: Int

  /// The sizes that the targets are for.
  static let full = Scale(
    plainOperations: 1_000_000, smallLive: 8_000, largeLive: 250_000, restingAdds: 1_000_000, sweeps: 50_000,
    rectangleOffers: 100_000, rectangleBids: 100_000, mixedOperations: 200_000, walkEvery: 50,
    growthSizes: [10_000, 100_000, 1_000_000], growthOperations: 20_000, rebuiltOrders: 1_000_000,
    expiringOrders: 200_000, digestOrders: 10_000, digestChanges: 2_000, replayDays: 7, receipts: 100_000,
    ingestedEntries: 32_000, ingestedOperations: 320_000, settledTrades: 200, tradedBids: 3_000, watchedTrades: 54,
    caughtUpOrders: 1_000_000, year: YearSize(trades: 10_000, openOrders: 3_000, customers: 300), shortHistory: 500,
    longHistory: 5_000, runningLeases: 16, readingSeconds: 5, idleSeconds: 60,
    clusterMachines: 1_000, clusterSeconds: 60, streamedMiB: 1_024, keystrokes: 5_000)

  /// Small enough for every build of continuous integration.
  static let quick = Scale(
    plainOperations: 20_000, smallLive: 1_000, largeLive: 5_000, restingAdds: 20_000, sweeps: 1_000,
    rectangleOffers: 2_000, rectangleBids: 2_000, mixedOperations: 4_000, walkEvery: 10,
    growthSizes: [1_000, 4_000, 16_000], growthOperations: 1_000, rebuiltOrders: 20_000, expiringOrders: 4_000,
    digestOrders: 500, digestChanges: 200, replayDays: 1, receipts: 1_000,
    ingestedEntries: 640, ingestedOperations: 16_384, settledTrades: 5, tradedBids: 60, watchedTrades: 2,
    caughtUpOrders: 1_000, year: YearSize(trades: 120, openOrders: 30, customers: 10), shortHistory: 2,
    longHistory: 20, runningLeases: 1, readingSeconds: 1, idleSeconds: 1,
    clusterMachines: 2, clusterSeconds: 1, streamedMiB: 16, keystrokes: 100)
}

/// Progress messages, on standard error: standard output has the report alone.
struct Progress: Sendable {
  /// Whether messages are written.
  let isOn: Bool
  private let start: ContinuousClock.Instant = .now

  /// Writes a message, with the time since the beginning.
  func callAsFunction(_ text: String) {
    if isOn { Self.tell("\((ContinuousClock.now - start).components.seconds) s: \(text)") }
  }

  /// Writes a line to standard error.
  static func tell(_ text: String) {
    let line = Array((text + "\n").utf8)
    _ = line.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
  }
}
