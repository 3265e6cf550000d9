import Coordination
import Dispatch
import Logging
import Market
import NodeAPI
import NodeCrypto
import NodeFiles

/// Passes notices to the owner's `notify` command, one at a time.
actor NoticeSender {
  /// Shorter than a client's timeout, so that `notify test` gets an answer.
  private static let deadline = Duration.seconds(20)

  let noticeCounts: CounterFamily
  private let results: CounterFamily
  private let node: NodeID
  private let directory: String
  private let clock: NodeClock
  private let logger: Logger
  private var command: String?
  private var throttle = NoticeThrottle(burst: 10, intervalMilliseconds: 600_000)
  private var outbox = NoticeOutbox()
  /// Why the command failed the last time it ran; nil if it succeeded.
  private(set) var trouble: String?

  init(_ context: NodeContext, undelivered: [NoticeDocument]) {
    command = context.settings.section(NoticeSettings.self).command
    node = context.node.own
    directory = context.directory.path
    clock = context.clock
    logger = context.logger
    noticeCounts = CounterFamily("p2pnode_notices_total", label: "kind", in: context.node.instruments.registry)
    results = CounterFamily("p2pnode_notify_results_total", label: "result", in: context.node.instruments.registry)
    for notice in undelivered { _ = outbox.append(notice) }
  }

  /// What the command has yet to receive, including what the rate limit holds back.
  var undelivered: [NoticeDocument] { outbox.waiting + throttle.held.map { $0.document(node: node) } }

  /// Applies a reloaded setting.
  func setCommand(_ new: String?) {
    guard new != command else { return }
    command = new
    trouble = nil
    outbox.retryNow()
  }

  /// Queues new notices, and those that the rate limit no longer holds back.
  func enqueue(_ notices: [Notice], now: Timestamp) {
    guard command != nil else { return }
    for release in throttle.admit(notices, now: now) {
      let document = release.document(node: node)
      if outbox.append(document) { results["dropped"].increment() }
    }
  }

  /// Sends the notices that are due. Calls must not overlap.
  func sendDue() async {
    while !Task.isCancelled, let notice = outbox.next(now: clock.now) {
      guard let command else {
        outbox = NoticeOutbox()
        return
      }
      guard let failure = await run(command, with: notice) else {
        outbox.sent()
        continue
      }
      let isDropped = outbox.failed(now: clock.now)
      if isDropped { results["dropped"].increment() }
      logger.warning(
        "the notify command failed; \(isDropped ? "the notice is dropped" : "it will be retried")",
        metadata: ["kind": "\(notice.kind)", "why": "\(failure)"])
    }
  }

  /// Runs the command once with a test notice, bypassing the queue.
  func sendTest() async throws(Problem) -> NoticeDocument {
    guard let command else {
      throw .notNow("No notify command is configured", "set `notify` in config.yaml, and send the node SIGHUP")
    }
    let notice = Notice(.test, "This is a test notice from node \(node.short()).")
    let document = notice.document(node: node, time: clock.now)
    noticeCounts[document.kind].increment()
    if let failure = await run(command, with: document) { throw .notNow("The notify command failed", failure) }
    outbox.retryNow()
    return document
  }

  /// - Returns: why the command failed; nil if it succeeded.
  private func run(_ command: String, with notice: NoticeDocument) async -> String? {
    let environment = [
      "NOTICE_KIND": notice.kind, "NOTICE_STATE": notice.state.rawValue, "NOTICE_MESSAGE": notice.message,
    ]
    let failure: String? = await withCheckedContinuation { [directory] continuation in
      DispatchQueue.global().async {
        do {
          let input = try NodeJSON.text(notice) + "\n"
          _ = try OwnersCommand.output(
            of: command, in: directory, input: input, environment: environment, within: Self.deadline)
          continuation.resume(returning: nil)
        } catch {
          continuation.resume(returning: TerminalText.clean("\(error)"))
        }
      }
    }
    results[failure == nil ? "sent" : "failed"].increment()
    if command == self.command {
      trouble = failure.map { "The notify command failed: \($0.asSentence) Fix it, then run `p2pnode notify test`." }
    }
    return failure
  }
}
