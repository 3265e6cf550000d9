import Market

/// The renter's side of one speed test: what to ask next, and what the answers and their times prove.
///
/// | step | then |
/// |---|---|
/// | prepare | ping |
/// | ping | fill |
/// | fill, in time | walk |
/// | walk, in time | disk, which is only observed |
/// | fill or walk, late | another ping, which decides whether the machine is to blame |
public struct SpeedAttempt: Sendable {
  /// The outcome of a request.
  public enum Reply: Sendable {
    case answer(SpeedAnswer)
    /// Nothing came within ``SpeedAttempt/timeoutSeconds``.
    case silence
    /// The stream has broken, which says nothing about the machine.
    case broken
  }

  private enum Step {
    case prepare, ping, disk, over
    case run(SpeedWork.Phase)
    case pingAgain(lateMs: TimeSpan)
  }

  /// A provider can delay its pings, so no more of a round trip than this counts towards a pass.
  private static let longestAllowanceMs: TimeSpan = 350
  /// What any two computers may add to a time.
  private static let slackMs: TimeSpan = 30
  /// How long the disk works at the promised speed. A longer round trip would hide that, so the disk is left out then.
  private static let diskMs: TimeSpan = 250
  /// Skipping a tenth of a phase misses none of so many samples once in 850 tries.
  private static let samples: Int = 64

  /// What has been shown so far.
  public private(set) var report: SpeedReport = SpeedReport(.inconclusive)
  /// Whether the test was left out because a program is using the GPUs.
  public private(set) var isBusy: Bool = false

  private let promised: MachineSpeed
  private let work: SpeedWork
  private let onlyIfIdle: Bool
  private var challenges: [SpeedWork.Phase: [SpeedChallenge]] = [:]
  /// The right answers.
  private(set) var secrets: [SpeedWork.Phase: [[UInt64]]] = [:]
  private var step: Step = .prepare
  private var roundTripMs: TimeSpan = 0

  /// Draws the samples and computes their results.
  ///
  /// - Parameter generator: the provider learns some of its numbers, and must not be able to predict the others.
  public init(
    promised: MachineSpeed, gpus: Int, onlyIfIdle: Bool = false, phaseMs: TimeSpan = SpeedWork.phaseMilliseconds,
    using generator: inout some RandomNumberGenerator
  ) {
    precondition(promised.isProvable)
    self.promised = promised
    self.onlyIfIdle = onlyIfIdle
    work = SpeedWork(for: promised, milliseconds: phaseMs)
    for _ in 0..<gpus {
      let count = (Self.samples + gpus - 1) / gpus
      let fillSeed: UInt64 = generator.next()
      let walkSeed: UInt64 = generator.next()
      addChallenge(to: .fill, samples: count, seed: fillSeed, fillSeed: fillSeed, using: &generator)
      addChallenge(to: .walk, samples: count, seed: walkSeed, fillSeed: fillSeed, using: &generator)
    }
  }

  private mutating func addChallenge(
    to phase: SpeedWork.Phase, samples: Int, seed: UInt64, fillSeed: UInt64,
    using generator: inout some RandomNumberGenerator
  ) {
    var challenge = SpeedChallenge(seed: seed)
    var items: [UInt64] = []
    var slots: Set<Int> = []
    while items.count < samples {
      let item = UInt64.random(in: 0..<work.items(in: phase), using: &generator)
      let result = work.result(of: item, in: phase, seed: seed, fillSeed: fillSeed)
      guard slots.insert(SpeedChallenge.slot(of: result)).inserted else { continue }
      challenge.targets.append(result)
      items.append(item)
    }
    challenges[phase, default: []].append(challenge)
    secrets[phase, default: []].append(items)
  }

  /// What to send; nil when the attempt is over.
  public var request: SpeedRequest? {
    switch step {
    case .prepare: .prepare(work: work, onlyIfIdle: onlyIfIdle)
    case .ping, .pingAgain: .ping
    case .run(let phase): .run(phase: phase, challenges: challenges[phase] ?? [])
    case .disk: .disk(megabytes: diskMegabytes)
    case .over: nil
    }
  }

  /// How long to wait for its answer.
  public var timeoutSeconds: Int64 {
    switch step {
    case .prepare: 45
    case .disk: 2
    case .ping, .pingAgain, .run, .over: 8
    }
  }

  /// Each of them is written and read.
  private var diskMegabytes: Int64 { min(max(1, promised[.disk] * Self.diskMs.milliseconds / 2000), 256) }
  private var allowanceMs: TimeSpan { min(roundTripMs, Self.longestAllowanceMs) + Self.slackMs }

  /// Takes the outcome of the request.
  ///
  /// - Parameter stalledMs: the part of the time for which the renter's own computer was too busy to listen.
  public mutating func receive(_ reply: Reply, afterMs elapsedMs: TimeSpan, stalledMs: TimeSpan) {
    switch (exchange(&step, with: .over), reply) {
    case (.prepare, .answer(.done)): step = .ping
    case (.prepare, .answer(.busy)) where onlyIfIdle: isBusy = true
    case (.ping, .answer(.done)):
      roundTripMs = elapsedMs
      step = .run(.fill)
    case (.run(let phase), .answer(.found(let items, let throttling))):
      report.throttling |= throttling
      if items == secrets[phase] {
        time(phase, elapsedMs: max(1, elapsedMs), stalledMs: stalledMs)
      } else {
        report = SpeedReport(.wrong)
      }
    case (.run(let phase), .silence):
      if !isPathSlow { judge(lateMs: elapsedMs - stalledMs - dueMs(of: phase)) }
    case (.pingAgain(let lateMs), .answer):
      roundTripMs = max(roundTripMs, elapsedMs)
      judge(lateMs: lateMs)
    case (.disk, .answer(.done)):
      report.found[.disk] = rate(of: .disk, amount: 2 * diskMegabytes * 1_000_000, elapsedMs: max(1, elapsedMs))
    case (.disk, _), (.over, _), (_, .silence), (_, .broken): break
    case (_, .answer): report.verdict = .missed
    }
  }

  private func dueMs(of phase: SpeedWork.Phase) -> TimeSpan {
    TimeSpan(work.amount(of: phase) / promised[phase.figure] / 1000)
  }

  /// The allowance lifts a figure up to the promise and no further, so that slow pings cannot inflate evidence.
  private func rate(of figure: MachineSpeed.Figure, amount: Int64, elapsedMs: TimeSpan) -> Int64 {
    let proven = amount / 1000 / elapsedMs.milliseconds
    let granted = amount / 1000 / max(1, elapsedMs - allowanceMs).milliseconds
    return max(proven, min(granted, promised[figure]))
  }

  private mutating func time(_ phase: SpeedWork.Phase, elapsedMs: TimeSpan, stalledMs: TimeSpan) {
    report.found[phase.figure] = rate(of: phase.figure, amount: work.amount(of: phase), elapsedMs: elapsedMs)
    let lateMs = elapsedMs - dueMs(of: phase)
    if lateMs > allowanceMs {
      step = .pingAgain(lateMs: lateMs - stalledMs)
    } else if phase == .fill {
      step = .run(.walk)
    } else {
      report.found[.memory] = promised[.memory]
      report.verdict = .passed
      if roundTripMs < Self.diskMs { step = .disk }
    }
  }

  /// A lost packet costs about one more round trip.
  private mutating func judge(lateMs: TimeSpan) {
    if lateMs > 2 * roundTripMs + Self.slackMs { report.verdict = .missed }
  }

  fileprivate var isPathSlow: Bool { roundTripMs > Self.longestAllowanceMs }
}

extension [SpeedAttempt] {
  /// What these finished attempts come to; nil if another one is needed. Only two misses make a miss.
  public var conclusion: SpeedReport? {
    guard let last else { return nil }
    switch last.report.verdict {
    case .passed, .wrong: return last.report
    case .inconclusive: return count > 1 || last.isBusy || last.isPathSlow ? last.report : nil
    case .missed:
      guard count > 1 else { return nil }
      return self[0].report.verdict == .missed ? last.report : self[0].report
    }
  }
}
