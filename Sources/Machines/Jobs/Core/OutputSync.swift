import Market
import Running

/// Downloads a running task's outputs, and points out files that it writes elsewhere.
struct OutputSync: Sendable {
  private static let shortestPauseMs: TimeSpan = 5000
  /// After so many failures in a row, the user is told that the outputs do not arrive.
  private static let reportedFailures = 3
  /// Finding new files means listing the whole working directory.
  private static let shortestNewFilesPauseMs: TimeSpan = 60_000
  private static let strayFileBackoff = Backoff(first: .minute * 2, longest: .minute * 15)

  private var nextFetchMs: ActiveTime
  private var nextNewFilesMs: ActiveTime
  private var isFetchingNewFiles: Bool = false
  private var fetchStartMs: ActiveTime = .zero
  private var failureCount = 0
  private var strayFilePauseMs = Self.strayFileBackoff.first
  private var nextStrayFileCheckMs: ActiveTime

  init(_ context: JobContext) {
    nextFetchMs = context.activeMs
    nextNewFilesMs = context.job.task.fetchesNewFiles ? context.activeMs + Self.shortestNewFilesPauseMs : .never
    nextStrayFileCheckMs = context.activeMs + strayFilePauseMs
  }

  mutating func advance(_ contact: MachineContact, _ context: inout JobContext) {
    if context.work.isIdle(.fetch) {
      fetchStartMs = context.activeMs
      isFetchingNewFiles = context.activeMs >= nextNewFilesMs
    }
    if isFetchingNewFiles {
      fetchNewFiles(&context)
    } else if context.activeMs >= nextFetchMs {
      fetch(contact, &context)
    }
    if context.activeMs >= nextStrayFileCheckMs { checkForStrayFiles(&context) }
  }

  /// What fails or does not fit now is left for the last download, which reports it.
  private mutating func fetchNewFiles(_ context: inout JobContext) {
    guard context.run(.fetchNewFiles) != nil else { return }
    nextNewFilesMs = context.activeMs + max(Self.shortestNewFilesPauseMs, 4 * (context.activeMs - fetchStartMs))
  }

  private mutating func fetch(_ contact: MachineContact, _ context: inout JobContext) {
    guard let result = context.run(.fetch(isLast: false)) else { return }
    guard let failure = result.failure else {
      // Downloads take at most a fifth of the time.
      nextFetchMs = context.activeMs + max(Self.shortestPauseMs, 4 * (context.activeMs - fetchStartMs))
      if context.job.missingOutputs != nil { context.tell("downloading the outputs works again") }
      failureCount = 0
      context.job.missingOutputs = nil
      return
    }
    nextFetchMs = context.activeMs + Self.shortestPauseMs
    // A machine that does not answer at all is reported as that.
    guard contact.trouble == nil else { return }
    failureCount += 1
    if failureCount >= Self.reportedFailures || failure.isRentersFault { Self.report(failure, &context) }
  }

  /// Tells the user once, and keeps the reason up to date.
  static func report(_ failure: WorkFailure, _ context: inout JobContext) {
    let former = exchange(&context.job.missingOutputs, with: failure.description)
    if former == nil { context.tell("cannot download the outputs: \(failure)") }
  }

  /// The time in which the task stands still says nothing about how long a download takes.
  mutating func notePause(_ context: JobContext) { fetchStartMs = context.activeMs }

  /// A long task should not learn only at its end that its checkpoints were never downloaded.
  private mutating func checkForStrayFiles(_ context: inout JobContext) {
    guard let result = context.run(.listStrayFiles) else { return }
    strayFilePauseMs = Self.strayFileBackoff.pause(after: strayFilePauseMs)
    nextStrayFileCheckMs = context.activeMs + strayFilePauseMs
    guard let notice = Self.strayFileNotice(result.strayFiles, context) else { return }
    nextStrayFileCheckMs = .never
    context.log(notice)
  }

  /// What to say about files that the task has written and that are not downloaded; nil if there are none.
  static func strayFileNotice(_ names: [String], _ context: JobContext) -> String? {
    // Those of a sleeping service are its downloads, which are meant to stay on the disk.
    guard context.job.replica?.sleeps != true else { return nil }
    guard !names.isEmpty, let lease = context.machine.leases.last else {
      return nil
    }
    let isUnattended = context.machine.canRunUnattended && context.job.isReadyToRunUnattended(now: context.timeMs)
    let keepMs = isUnattended ? lease.terms?.unattendedKeepMs : nil
    let time = keepMs.map(DurationText.brief) ?? "an hour"
    let name = context.machine.leases[0].name
    return "It wrote files that are not downloaded, such as \(names.joined(separator: ", ")). They stay for \(time) "
      + "after the lease's end, unless the provider needs the space. To fetch them: p2pnode ssh \(name) tar -C "
      + "/workspace -c . > files.tar. Next time, name them with --outputs."
  }
}
