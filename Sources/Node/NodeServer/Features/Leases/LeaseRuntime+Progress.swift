import Leases
import Market
import NIOCore
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// When a rented lease's provider is asked for its progress.
private struct ProgressSchedule {
  /// The time between two questions while the renter waits for a container, and while it does not, in milliseconds.
  private static let waitingMilliseconds: TimeSpan = 3000
  private static let runningMilliseconds: TimeSpan = 30_000
  /// How long after a change of the setup a download is expected to begin, in milliseconds.
  private static let restartMilliseconds: TimeSpan = 30_000

  private var askedAt = Timestamp.zero
  private var changedAt = Timestamp.zero
  private var revision: UInt64?

  /// Whether a question is due; it counts as asked then.
  mutating func takeTurn(for lease: LeaseView, isOneOfMany: Bool, now: Timestamp) -> Bool {
    if lease.record.setup?.setup.revision != revision || !lease.record.isAccepted {
      revision = lease.record.setup?.setup.revision
      changedAt = now
    }
    let isWaiting = lease.progress?.download != nil || now < changedAt + Self.restartMilliseconds
    let pauseWhileRunning = isOneOfMany ? LeaseRules.lookMilliseconds : Self.runningMilliseconds
    // The clock may have been set back.
    guard abs(now - askedAt) >= (isWaiting ? Self.waitingMilliseconds : pauseWhileRunning) else { return false }
    askedAt = now
    return true
  }
}

/// Asks providers how far an image has been downloaded, and what the lease uses of its disk and memory.
extension LeaseRuntime {
  /// Follows each rented lease from its opening to its end, until the task is cancelled.
  func followProgress() async {
    var schedules: [TradeID: ProgressSchedule] = [:]
    let questions = LeaseTasks()
    while (try? await Task.sleep(for: .seconds(1))) != nil {
      let leases = core.rentedMachines(now: clock.now)
      let trades = Set(leases.map(\.sale.trade))
      schedules = schedules.filter { trades.contains($0.key) }
      for lease in leases {
        let isDue = schedules[lease.sale.trade, default: ProgressSchedule()]
          .takeTurn(for: lease, isOneOfMany: core.isOneOfMany(lease), now: clock.now)
        guard isDue else { continue }
        questions.start(for: lease.sale.trade) { await self.refreshProgress(of: lease.sale) }
      }
      for lease in leases where lease.state(now: clock.now) == .ready { keepLog(of: lease) }
    }
  }

  /// Asks once, and tells the core.
  func refreshProgress(of sale: Sale) async {
    let progress = try? await progress(of: sale)
    handle(.progressed(sale.trade, progress))
  }

  private func progress(of sale: Sale) async throws -> ContainerProgress {
    let report = try await ask(.progress, of: sale, for: LeaseProgress.self)
    let download = report.download.map {
      ContainerProgress.Download(image: $0.image, receivedBytes: $0.receivedBytes, seconds: $0.seconds)
    }
    return ContainerProgress(
      download: download, outOfMemoryKills: report.outOfMemoryKills, memoryLimitBytes: report.memoryLimitBytes,
      imageProblem: report.imageProblem, isOffline: report.isOffline, use: report.use)
  }
}

extension LeaseDocument {
  /// Adds what the provider's worker last reported.
  mutating func addProgress(of lease: LeaseView, now: Timestamp) {
    guard let progress = lease.progress else { return }
    memoryLimitBytes = progress.memoryLimitBytes
    outOfMemoryKills = progress.outOfMemoryKills > 0 ? progress.outOfMemoryKills : nil
    imageProblem = isOver ? nil : progress.imageProblem
    isOffline = progress.isOffline && !isOver
    use = isOver ? nil : progress.use
    useText = describeUse()
    guard let running = progress.download, !isOver else { return }
    download = DownloadDocument(
      image: running.image, receivedBytes: running.receivedBytes, elapsedMs: running.seconds * 1000,
      isOverdue: lease.isDownloadOverdue(now: now))
  }
}
