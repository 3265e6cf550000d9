/// Which speeds the test of a machine can prove.
extension MachineSpeed {
  /// The size of one cell of the memory that the test fills.
  package static let cellBytes: Int64 = 16
  /// The arithmetic operations in one round of a cell's chain.
  package static let operationsPerRound: Int64 = 13
  /// Shorter chains would be too cheap to derive again, and longer ones too slow for a renter to sample.
  private static let rounds: ClosedRange<Int64> = 16...8192
  /// The walks read the memory at least so many times over.
  package static let minimumPasses: Int64 = 6
  /// A position in a bank has 32 bits.
  private static let maximumMemoryMb: Int64 = 270_000

  /// As much of this speed as the test can prove.
  public var provable: MachineSpeed {
    let filledMb = self[.compute] * Self.cellBytes / (Self.rounds.lowerBound * Self.operationsPerRound)
    var speed = self
    speed[.memory] = min(self[.memory], filledMb, self[.bandwidth] / Self.minimumPasses, Self.maximumMemoryMb)
    let mostCompute = speed[.memory] * Self.rounds.upperBound * Self.operationsPerRound / Self.cellBytes
    speed[.compute] = min(self[.compute], mostCompute)
    return speed
  }

  /// Whether the test can prove all of it. Any other promise counts as none.
  public var isProvable: Bool { self[.memory] > 0 && self == provable }
}
