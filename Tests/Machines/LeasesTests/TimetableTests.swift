import Market
import Records
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("Timetables and stages")
struct TimetableTests {
  /// A timetable with these numbers of GPUs in successive quarters of an hour.
  private func timetable(_ gpus: [Int64]) -> Timetable {
    var timetable = Timetable()
    for (index, count) in gpus.enumerated() {
      let first = start + Int64(index) * 15 * minute
      timetable.append(GPUBlock(gpus: count, start: first, end: first + 15 * minute))
    }
    return timetable
  }

  @Test("each operation agrees with doing it slot by slot, for all small timetables")
  func operations() throws {
    let shapes = (0..<27).map { number in [number % 3, number / 3 % 3, number / 9].map(Int64.init) }
    for left in shapes {
      #expect(try Timetable(wire: timetable(left).wire, maximumBlocks: 3) == timetable(left))
      #expect(timetable(left).gpuSeconds == left.reduce(0, +) * 900)
      for right in shapes {
        let pairs = zip(left, right)
        #expect(timetable(left).adding(timetable(right)) == timetable(pairs.map(+)))
        #expect(timetable(left).subtracting(timetable(right)) == timetable(pairs.map(-)))
        #expect(timetable(left).union(timetable(right)) == timetable(pairs.map(max)))
        #expect(timetable(left).intersection(timetable(right)) == timetable(pairs.map(min)))
        #expect(timetable(left).contains(timetable(right)) == pairs.allSatisfy(>=))
      }
    }
  }

  @Test("blocks that overlap, are out of order or are not joined are refused")
  func encoding() {
    let first = timetable([1]).wire
    for blocks in [first + first, timetable([0, 2]).wire + first, first + timetable([0, 1]).wire] {
      #expect(throws: DocumentError.self) { try Timetable(wire: blocks, maximumBlocks: 3) }
    }
  }

  @Test("a lease runs in stages, and bills only the hours that its renter keeps")
  func stages() {
    var sale = makeSale()
    sale.withheld = timetable([0, 1, 2, 0])
    let stages = [-5, 0, 20, 40, 50, 70].map { sale.stage(at: start + $0 * minute) }
    #expect(stages.map(\.gpus) == [2, 2, 1, 0, 2, 2])
    #expect(stages.map { ($0.end - start) / minute } == [15, 15, 30, 45, 60, 60])
    #expect(sale.gpuSeconds(from: start, to: sale.terms.end) == 5 * 900)
    #expect(sale.shortfall(of: makeGPUs(1), at: start + 20 * minute) == nil)
    #expect(sale.shortfall(of: makeGPUs(1), at: start + 50 * minute) == "1 GPUs; bought: 2")
    #expect(LeaseState(of: sale, record: LeaseRecord(), now: start + 40 * minute) == .withheld)
  }
}
