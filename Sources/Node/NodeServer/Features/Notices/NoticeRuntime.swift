import Files
import Logging
import Market
import NodeAPI
import NodeFiles
import ServiceLifecycle

/// Asks the other features, and tells the owner what is new: in the log, in `status`, in the metrics and
/// through the `notify` command.
actor NoticeRuntime {
  private static let pause = Duration.seconds(2)

  let sender: NoticeSender
  private let node: NodeRuntime
  private let saver: StateSaver<NoticeBoard.Memory>
  private let logger: Logger
  private var sources: [any NoticeSource] = []
  private var listener: (@Sendable ([Notice]) async -> Void)?
  private(set) var board: NoticeBoard
  private var logThrottle = NoticeThrottle(burst: 100, intervalMilliseconds: 10_000)

  init(_ context: NodeContext) throws {
    node = context.node
    logger = context.logger
    let file = StateFile<NoticeBoard.Memory>(
      context.directory.resolve("notices.json"), version: 1,
      onDamage: .setAside("cannot read notices.json; only new events will be announced", logger: logger))
    saver = try StateSaver(
      file, warning: "cannot write notices.json; a restart may repeat or lose notices", logger: logger)
    let memory = saver.saved
    sender = NoticeSender(context, undelivered: memory?.undelivered ?? [])
    board = NoticeBoard(memory: memory ?? NoticeBoard.Memory(sinceMs: context.clock.now))
  }

  func follow(_ sources: [any NoticeSource]) { self.sources = sources }

  /// Also passes what is new to `listener`.
  func report(to listener: @escaping @Sendable ([Notice]) async -> Void) { self.listener = listener }

  private func observe() async {
    let now = node.clock.now
    var found: [Findings] = []
    for source in sources {
      guard let findings = await source.findings(unknownTo: board, now: now) else { return }
      found.append(findings)
    }
    let news = board.update(
      events: found.flatMap(\.events), problems: found.flatMap(\.problems),
      isMachineSelling: found.allSatisfy(\.isMachineSelling), now: now)
    for notice in news { sender.noticeCounts[notice.kind.rawValue].increment() }
    for release in logThrottle.admit(news, now: now) { log(release) }
    if !news.isEmpty { await listener?(news) }
    await sender.enqueue(news, now: now)
  }

  private func log(_ release: NoticeThrottle.Release) {
    let document = release.document(node: node.own)
    let metadata: Logger.Metadata = ["notice": "\(document.kind)", "state": "\(document.state.rawValue)"]
    logger.log(level: release.notice.logLevel, "\(document.message)", metadata: metadata)
  }

  private func save() async {
    var memory = board.memory
    memory.undelivered = await sender.undelivered
    saver.saveOrWarn(memory)
  }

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
