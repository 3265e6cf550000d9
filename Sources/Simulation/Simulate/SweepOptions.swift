import ArgumentParser
import Foundation
import Simulator

/// The options that both simulations have for running many seeds.
struct SweepOptions: ParsableArguments {
  @Option(help: "The first seed. (default: 1)")
  var start: UInt64?
  @Option(help: "Number of threads.")
  var threads: Int = ProcessInfo.processInfo.activeProcessorCount
  @Option(help: ArgumentHelp("Stop after this time and report the finished seeds, as on Ctrl-C.", valueName: "seconds"))
  var timeLimit: Int?
  @Flag(help: "Shorten the first run that breaks a rule.")
  var shorten = false
  @Flag(help: "Print one JSON document.")
  var json = false

  var firstSeed: UInt64 { start ?? 1 }

  func validate() throws {
    try (1...256).validate(threads, of: "--threads")
    try (1...10_000_000).validate(timeLimit, of: "--time-limit")
    if json { try Self.refuse(["--shorten": shorten], with: "--json") }
  }

  /// Checks the options that each simulation declares for itself.
  func validate(seeds: Int) throws {
    try (1...10_000_000).validate(seeds, of: "--seeds")
    guard firstSeed <= UInt64.max - UInt64(seeds - 1) else {
      throw ValidationError("--start is \(firstSeed), which leaves no room for \(seeds) seeds")
    }
  }

  /// Throws if one of these options is given, because `other` would leave it without effect.
  static func refuse(_ isGiven: KeyValuePairs<String, Bool>, with other: String) throws {
    guard let name = isGiven.first(where: \.value)?.key else { return }
    throw ValidationError("\(name) cannot be used with \(other)")
  }

  static func numbers(_ text: String) throws -> [Int] {
    guard let numbers = PlanCut.numbers(text) else {
      throw ValidationError("\(text) is not a list of numbers; allowed: numbers and ranges such as 1,4-7, or none")
    }
    return numbers
  }
}
