import Market

/// Finds the figures that a GPU can promise. The caller does the work and times it.
public enum SpeedCalibration {
  /// Runs the ``SpeedWork`` of a guess, and returns the guess with the speeds that it has achieved.
  public typealias Run = (_ guess: MachineSpeed) throws -> MachineSpeed

  /// Its work is tiny, but still has more than 65,535 items in each kernel.
  public static let firstGuess: MachineSpeed = MachineSpeed(computeMops: 100, vramMb: 5, vramMbPerSecond: 100)

  /// What a driver takes for each program that opens a GPU.
  private static let driverMb: Int64 = 500
  /// A desktop can crash when it gets no more memory.
  private static let displayMb: Int64 = 1000
  /// The shares of the usable memory that are tried, if the driver refuses to allocate it.
  private static let memoryPercentages: [Int64] = [100, 90, 80, 55]
  private static let maximumSizes: Int = 5

  /// The most memory that a trial may fill.
  public static func usableMb(totalMb: Int64, usedMb: Int64, drivesDisplay: Bool) -> Int64 {
    min(totalMb * 9 / 10, totalMb - usedMb - driverMb - (drivesDisplay ? displayMb : 0))
  }

  /// The speeds that a GPU has achieved on one amount of memory, with that amount.
  ///
  /// - Returns: nil if there is no memory to measure with.
  public static func measure(usableMb: Int64, _ run: Run) throws -> MachineSpeed? {
    guard usableMb >= firstGuess[.memory] else { return nil }
    for percentage in memoryPercentages.dropLast() {
      if let measured = try? bestSize(upToMb: usableMb * percentage / 100, run) { return measured }
    }
    return try bestSize(upToMb: usableMb * (memoryPercentages.last ?? 0) / 100, run)
  }

  /// Random reads slow down beyond the reach of a GPU's address translation, and slow reads prove little memory. A run on
  /// less memory can therefore allow a larger promise.
  private static func bestSize(upToMb limitMb: Int64, _ run: Run) throws -> MachineSpeed {
    var guess = try run(firstGuess)
    guess[.memory] = limitMb
    let largest = try run(guess.provable)
    guess = largest
    guess[.memory] = limitMb
    var best = try fastest(at: guess.provable, run)
    // The best size lies between the one that the best promise needs, and the smallest on which reads were too slow.
    var tooLargeMb = best.isMemoryCapped ? best[.memory] : largest[.memory]
    for _ in 1..<maximumSizes where tooLargeMb > best.neededMb * 5 / 4 {
      guess = best
      guess[.memory] = Int64(Double(max(1, best.neededMb) * tooLargeMb).squareRoot())
      guess[.bandwidth] = max(guess[.bandwidth], guess.leastProvingBandwidth)
      let between = try fastest(at: guess.provable, run)
      if between.isMemoryCapped { tooLargeMb = between[.memory] }
      if between.lessMargin[.memory] > best.lessMargin[.memory] { best = between }
    }
    return best
  }

  /// A disturbance only slows a run, so the faster of two varies less, and the margin is for the disturbances.
  private static func fastest(at guess: MachineSpeed, _ run: Run) throws -> MachineSpeed {
    [try run(guess), try run(guess)].fastest ?? guess
  }
}
