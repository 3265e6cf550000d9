import Market

/// What a machine promises.
extension MachineSpeed {
  private static let memoryPercentage: Int64 = 90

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
