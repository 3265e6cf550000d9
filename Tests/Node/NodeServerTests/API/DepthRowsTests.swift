import Market
import Testing

@testable import NodeServer

private let hour: TimeSpan = 3_600_000

@Suite("The rows of a depth")
struct DepthRowsTests {
  /// Mon 2026-11-23 12:00:00 UTC.
  private let noon = Timestamp(milliseconds: 1_795_435_200_000)
  /// The network of the local testnet, whose slots are 10 s.
  private let genesis: Genesis

  init() throws { genesis = try Genesis(file: Array(Repository.data("Testnet/network.json"))) }

  @Test("a depth has clock hours, of which the first has begun")
  func depthRows() {
    let rows = DepthRows(
      gpuClass: GPUClassIndex(0), spanMs: 24 * hour, gpus: 8, genesis: genesis, now: noon + 20 * 60_000 + 1)
    #expect(rows.slotsPerRow == 360)
    #expect(genesis.start(of: rows.start) == noon + 20 * 60_000 + 10_000)
    #expect(genesis.start(of: rows.start + rows.firstSlots) == noon + hour)
    #expect(rows.rows == 24)
  }

  @Test(
    "a short span has shorter rows where the slots are short",
    arguments: [
      (24 * hour, 3600, 24), (6 * hour, 3600, 6), (3 * hour, 1800, 6), (hour, 600, 6),
      (30 * 60_000, 300, 6),
      (6 * 60_000, 60, 6), (60_000, 10, 6), (10_000, 10, 1), (1, 10, 1),
    ] as [(TimeSpan, Int64, Int)])
  func shortRows(span: TimeSpan, seconds: Int64, count: Int) {
    let rows = DepthRows(gpuClass: GPUClassIndex(0), spanMs: span, gpus: 8, genesis: genesis, now: noon)
    #expect(rows.slotsPerRow * 10 == seconds)
    #expect(rows.firstSlots == rows.slotsPerRow && rows.rows + 1 == count)
  }
}
