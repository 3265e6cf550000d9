import Market

/// Gives GPUs a renter's test at the figures that they are about to promise, and lowers those until they pass.
public struct PromiseRehearsal: Sendable {
  /// One whole test.
  public struct Test: Sendable {
    /// The figures that it has asked for.
    public let promised: MachineSpeed
    /// What it has shown.
    public let report: SpeedReport
  }

  private static let maximumTests: Int = 4

  /// The tests in their order.
  public private(set) var tests: [Test] = []

  /// The figures that have passed; nil if none have.
  public var keptPromise: MachineSpeed? { tests.last { $0.report.verdict == .passed }?.promised }

  /// - Parameter attempt: carries out one ``SpeedAttempt`` at a promise.
  public init(measured: MachineSpeed, attempt: (MachineSpeed) throws -> SpeedAttempt) rethrows {
    var promise = measured.lessMargin
    while promise.isProvable, tests.count < Self.maximumTests {
      var attempts: [SpeedAttempt] = []
      while attempts.conclusion == nil { attempts.append(try attempt(promise)) }
      guard let report = attempts.conclusion else { return }
      tests.append(Test(promised: promise, report: report))
      switch report.verdict {
      case .passed, .wrong: return
      case .missed: promise = promise.lowered(after: report)
      case .inconclusive: continue
      }
    }
  }
}
