import GPUChecks
import Hardware
import Market

/// Finds out how fast a GPU does ``SpeedWork``. It starts with a tiny guess, and each run sizes the next.
package enum SpeedTrial {
  /// The runs that find the size, and those whose fastest counts. A disturbance only slows a run, so the fastest varies
  /// least, and the margin is for the disturbances.
  private static let sizingRuns: Int = 2
  private static let countedRuns: Int = 2
  /// The driver needs some of the memory, and a desktop more.
  private static let memoryPercentages: [Int64] = [90, 80, 70, 50]

  /// The figures of the GPU, without that of the disk.
  package static func measure(_ program: OpenCLProgram, memoryBytes: Int64) throws -> MachineSpeed {
    var failure: any Error = StorageError("the GPU has no memory")
    for percentage in memoryPercentages {
      do { return try measure(program, memoryMb: memoryBytes / 1_000_000 * percentage / 100) } catch { failure = error }
    }
    throw failure
  }

  private static func measure(_ program: OpenCLProgram, memoryMb: Int64) throws -> MachineSpeed {
    var guess = SpeedKernels.smallSpeed
    var results: [MachineSpeed] = []
    for _ in 0..<sizingRuns + countedRuns {
      guess = try run(program, at: guess.provable)
      results.append(guess)
      guess[.memory] = memoryMb
    }
    return results.suffix(countedRuns).fastest ?? guess
  }

  /// Also checks the last result of each phase, so that a driver that compiles the kernels wrongly promises nothing.
  private static func run(_ program: OpenCLProgram, at guess: MachineSpeed) throws -> MachineSpeed {
    let work = SpeedWork(for: guess)
    let kernels = try SpeedKernels(program, work: work)
    let seed = UInt64.random(in: .min ... .max)
    var measured = guess
    for phase in SpeedWork.Phase.allCases {
      let lastItem = work.items(in: phase) - 1
      var challenge = SpeedChallenge(seed: seed)
      challenge.targets = [work.result(of: lastItem, in: phase, seed: seed, fillSeed: seed)]
      measured[phase.figure] = try rate(of: work.amount(of: phase)) {
        guard try kernels.run(phase, challenge) == [lastItem] else { throw StorageError("its results are wrong") }
      }
    }
    return measured
  }

  /// How many millions of an amount some work does per second.
  static func rate(of amount: Int64, _ work: () throws -> Void) rethrows -> Int64 {
    let microseconds = try ContinuousClock().measure(work) / .microseconds(1)
    return amount / max(1, Int64(microseconds))
  }
}
