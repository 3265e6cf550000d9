import GPUChecks
import Hardware
import Market
import Worker

/// A machine that runs the real kernels under PoCL, and saves what it can.
struct SpeedStandIn {
  enum Habit: String, CaseIterable {
    /// Shows that the others are caught for their habits alone.
    case honest
    case halfSpeed = "half-speed"
    case skipsTenth = "skips-tenth"
    case halfMemory = "half-memory"
    case oneForTwo = "one-for-two"

    var deservedVerdict: SpeedReport.Verdict { self == .honest ? .passed : self == .skipsTenth ? .wrong : .missed }
  }

  /// Time and memory are both divided by this. That favours a cheat, since the allowances stay the same.
  private static let scale: Int64 = 5
  private static let phaseMs: TimeSpan = SpeedWork.phaseMilliseconds / scale

  private let habit: Habit
  private let promised: MachineSpeed
  private let gpus: [SpeedKernels]

  init(_ habit: Habit, on device: OpenCLDevice, measured: MachineSpeed) throws {
    var promised = measured.lessMargin
    promised[.memory] /= Self.scale
    self.promised = promised
    self.habit = habit
    let work = SpeedWork(for: promised, milliseconds: Self.phaseMs)
    let program = try OpenCLProgram(habit == .halfMemory ? Self.forgetful(work) : SpeedKernels.source, on: device)
    gpus = try (0..<(habit == .oneForTwo ? 2 : 1)).map { _ in try SpeedKernels(program, work: work) }
  }

  /// Kernels that keep only the seed of the last two banks, and derive their cells again.
  private static func forgetful(_ work: SpeedWork) -> String {
    let store = "bank[item - bank_start] = cell;"
    let storeSeed = "bank[0] = (uint4)((uint)seed, (uint)(seed >> 32), 0, 0);"
    let index = "(bank == bank2 ? 2 : 3) * bank_cells + (position)"
    let derived = "derive(\(index), upsample(bank[0].y, bank[0].x), \(work.rounds))"
    return SpeedKernels.source
      .replacing(store, with: "if (item < \(work.items(in: .fill) / 2)) \(store) else \(storeSeed)")
      .replacing("bank[position]", with: "(bank == bank0 || bank == bank1 ? bank[position] : \(derived))")
  }

  /// Whether a whole test ends as the habit deserves.
  func isJudgedRightly(using generator: inout SplitMix64) throws -> Bool {
    var attempts: [SpeedAttempt] = []
    while attempts.conclusion == nil {
      var attempt = SpeedAttempt(promised: promised, gpus: gpus.count, phaseMs: Self.phaseMs, using: &generator)
      while let request = attempt.request {
        let start = Stopwatch.now()
        let answer = try answer(request)
        attempt.receive(.answer(answer), afterMs: TimeSpan((Stopwatch.now() - start) / 1_000_000), stalledMs: 0)
      }
      attempts.append(attempt)
    }
    return attempts.conclusion?.verdict == habit.deservedVerdict
  }

  private func answer(_ request: SpeedRequest) throws -> SpeedAnswer {
    guard case .run(let phase, let challenges) = request else { return .done }
    let items = try zip(gpus, challenges).map { gpu, challenge in
      let group = UInt64(SpeedWork.groupSize)
      let nineTenths = gpu.work.items(in: phase) * 9 / 10 / group * group
      if habit == .halfSpeed { try gpu.run(phase, challenge) }
      return try gpu.run(phase, challenge, items: habit == .skipsTenth ? nineTenths : nil)
    }
    return .found(items: items, throttling: 0)
  }
}
