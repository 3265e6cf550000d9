import Files
import Logging
import Market
import NodeAPI
import NodeFiles
import NodeMetrics
import ServiceLifecycle

/// Looks at the machine and the ledger, and tells the owner what is new: in the log, in `status`, in the metrics and
/// through the `notify` command.
actor NoticeRuntime {
  private static let pause = Duration.seconds(2)

  let sender: NoticeSender
  private let leases: LeaseRuntime
  private let file: StateFile<NoticeBoard.Memory>
  private let logger: Logger
  private var board: NoticeBoard
  private var logThrottle = NoticeThrottle(burst: 100, intervalMilliseconds: 10_000)
  private var saved: NoticeBoard.Memory?
  private var hasSaveFailed = false

  init(leases: LeaseRuntime, command: String?, directory: DataDirectory, logger: Logger) throws {
    self.leases = leases
    self.logger = logger
    file = StateFile(
      directory.resolve("notices.json"), version: 1,
      onDamage: .setAside("cannot read notices.json; only new events will be announced", logger: logger))
    let memory = try file.load()
    sender = NoticeSender(
      command: command, undelivered: memory?.undelivered ?? [], node: leases.own, directory: directory,
      instruments: leases.node.instruments, logger: logger)
    saved = memory
    board = NoticeBoard(memory: memory ?? NoticeBoard.Memory(sinceMs: NodeRuntime.now.milliseconds))
  }

  /// The present problems, a line each.
  func troubles() async -> [String] {
    let failure = await sender.trouble
    return board.troubles + (failure.map { [$0] } ?? [])
  }

  /// The series of `p2pnode_trouble` that notices account for.
  func samples() async -> [MetricSample] {
    let hasSenderFailed = await sender.trouble != nil
    let present = Set(board.problems.map(\.kind))
    let problems = Notice.Kind.allCases.filter(\.isTrouble).map {
      MetricSample("p2pnode_trouble", [$0.rawValue], isTrue: present.contains($0))
    }
    return problems + [MetricSample("p2pnode_trouble", ["notify"], isTrue: hasSenderFailed)]
  }

  private func observe() async {
    guard leases.supply.isReady else { return }
    let now = NodeRuntime.now
    let found = await leases.onQueue { [leases, board] in leases.findings(unknownTo: board, now: now) }
    let claims = await leases.ledger.portfolio.findings(now: now)
    let news = board.update(
      events: found.events + claims.events, problems: found.problems + claims.problems,
      isMachineSelling: found.isMachineSelling, now: now)
    for notice in news { leases.node.instruments.notices[notice.kind.rawValue].increment() }
    for release in logThrottle.admit(news, now: now) { log(release) }
    await sender.enqueue(news, now: now)
  }

  private func log(_ release: NoticeThrottle.Release) {
    let document = release.document(node: leases.own)
    let metadata: Logger.Metadata = ["notice": "\(document.kind)", "state": "\(document.state.rawValue)"]
    logger.log(level: release.notice.logLevel, "\(document.message)", metadata: metadata)
  }

  /// A failed write is repeated at the next call, and logged once.
  private func save() async {
    var memory = board.memory
    memory.undelivered = await sender.undelivered
    guard memory != saved else { return }
    do {
      try file.save(memory)
      saved = memory
      hasSaveFailed = false
    } catch {
      if !hasSaveFailed {
        logger.warning("cannot write notices.json; a restart may repeat or lose notices", metadata: ["why": "\(error)"])
      }
      hasSaveFailed = true
    }
  }
}

extension NoticeRuntime: Service {
  func run() async throws {
    // Apart, so that a slow command does not delay the log or `status`.
    async let sending: Void = Periodic.run(every: .seconds(1)) { [sender] in await sender.sendDue() }
    await Periodic.run(every: Self.pause) {
      await self.observe()
      await self.save()
    }
    await sending
    await save()
  }
}
