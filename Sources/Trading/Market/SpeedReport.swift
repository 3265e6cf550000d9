/// What a speed test has shown.
public struct SpeedReport: Codable, Hashable, Sendable {
  /// How it came out. The order of the cases gives their numbers on the wire, from 1.
  public enum Verdict: String, Codable, CaseIterable, Sendable {
    case passed
    /// The connection or the renter's computer was too slow to tell.
    case inconclusive
    /// The machine was too slow or lacked the memory, twice.
    case missed
    /// The machine gave wrong answers.
    case wrong
  }

  /// NVML's bits for the reasons why a GPU's clocks are held down.
  private static let throttleReasons: KeyValuePairs<UInt32, String> = [
    0x02: "a clock setting", 0x04: "the power limit", 0x08: "a hardware slowdown", 0x60: "heat",
    0x80: "the power supply",
  ]

  /// How it came out.
  public var verdict: Verdict
  /// What each GPU has at least, as far as the test got.
  public var found: MachineSpeed
  /// Why the driver slowed the GPUs during the test, in NVML's bits. It is the machine's word.
  public var throttling: UInt32

  public init(_ verdict: Verdict, found: MachineSpeed = MachineSpeed(), throttling: UInt32 = 0) {
    self.verdict = verdict
    self.found = found
    self.throttling = throttling
  }

  /// Whether the machine has not kept its promise.
  public var isFailure: Bool { verdict == .missed || verdict == .wrong }

  /// Such as `heat and the power limit`; nil if the driver has reported no throttling.
  public var throttlingText: String? {
    let reasons = Self.throttleReasons.filter { $0.key & throttling != 0 }.map(\.value)
    return reasons.isEmpty ? nil : reasons.joined(separator: " and ")
  }

  /// What has happened, to follow "the machine".
  public func text(promised: MachineSpeed?) -> String {
    let figures = found.text(beside: promised, called: "promised")
    switch verdict {
    case .passed: return "passed its speed test: \(figures)"
    case .inconclusive: return "could not be timed, so its speed is not confirmed"
    case .wrong: return "gave wrong answers in its speed test"
    case .missed:
      let due = promised ?? MachineSpeed { _ in .max }
      let tooLow = MachineSpeed { found[$0] < due[$0] ? found[$0] : 0 }
      let shortfall = tooLow.text(beside: promised, called: "promised")
      let finding = shortfall.isEmpty ? "it could not fill the promised memory in time" : shortfall
      return "missed its promised speed twice: \(finding)"
    }
  }
}
