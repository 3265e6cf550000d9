import Market

/// Which speeds the test can prove, and what a machine promises.
extension MachineSpeed {
  /// Shorter chains would be too cheap to derive again, and longer ones too slow for a renter to sample.
  private static let rounds: ClosedRange<Int64> = 16...8192
  /// The walks read the memory at least so many times over.
  private static let minimumPasses: Int64 = 6
  private static let memoryPercentage: Int64 = 90
  /// A position in a bank has 32 bits.
  private static let maximumMemoryMb: Int64 = 270_000

  /// As much of this speed as the test can prove.
  public var provable: MachineSpeed {
    let filledMb = self[.compute] * SpeedWork.cellBytes / (Self.rounds.lowerBound * SpeedWork.operationsPerRound)
    var speed = self
    speed[.memory] = min(self[.memory], filledMb, self[.bandwidth] / Self.minimumPasses, Self.maximumMemoryMb)
    let mostCompute = speed[.memory] * Self.rounds.upperBound * SpeedWork.operationsPerRound / SpeedWork.cellBytes
    speed[.compute] = min(self[.compute], mostCompute)
    return speed
  }

  /// Whether the test can prove all of it. Any other promise counts as none.
  public var isProvable: Bool { self[.memory] > 0 && self == provable }

  /// What a machine that has measured this promises.
  ///
  /// Compute lies midway between a machine that is disturbed and one at half speed, and tells them apart. The speeds of
  /// memory and disk vary more, because other work shares them.
  public var lessMargin: MachineSpeed { reduced.provable }

  private var reduced: MachineSpeed {
    MachineSpeed { figure in
      switch figure {
      case .memory: self[figure] * Self.memoryPercentage / 100
      case .compute: self[figure] * 70 / 100
      case .bandwidth, .disk: self[figure] * 50 / 100
      }
    }
  }

  /// Whether a machine that has measured this is too slow to prove its memory.
  public var isMemoryCapped: Bool { lessMargin[.memory] < reduced[.memory] }

  /// The memory that has to be filled for the promise of a machine that has measured this.
  var neededMb: Int64 { lessMargin[.memory] * 100 / Self.memoryPercentage }

  /// The slowest reads that prove this memory.
  var leastProvingBandwidth: Int64 { self[.memory] * Self.minimumPasses }

  /// What to promise after missing this. A figure that was too low counts as a new measurement. Without one, the memory
  /// could not be had or read in time.
  func lowered(after miss: SpeedReport) -> MachineSpeed {
    var lowered = self
    if let figure = SpeedWork.Phase.allCases.map(\.figure).first(where: { (1..<self[$0]).contains(miss.found[$0]) }) {
      lowered[figure] = miss.found.reduced[figure]
    } else {
      lowered[.memory] = self[.memory] * 3 / 4
    }
    return lowered.provable
  }
}
