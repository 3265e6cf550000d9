import GPUChecks
import Hardware
import Market

/// Does and times the runs that ``SpeedCalibration`` asks for.
package enum SpeedTrial {
  /// The figures of the GPU, without that of the disk.
  ///
  /// - Parameter record: takes a line about each run.
  package static func measure(
    _ program: OpenCLProgram, usableMb: Int64, record: (String) -> Void = { _ in }
  ) throws -> MachineSpeed {
    record("may fill \(usableMb) MB")
    let measured = try SpeedCalibration.measure(usableMb: usableMb) { guess in
      do {
        let result = try run(program, at: guess)
        record("has run at \(result.text())")
        return result
      } catch {
        record("has failed on \(guess[.memory]) MB: \(error)")
        throw error
      }
    }
    guard let measured else { throw StorageError("the GPU has too little free memory") }
    return measured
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
