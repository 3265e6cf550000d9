import Gossip
import HTTPTypes
import NodeAPI
import NodeCore

/// Holds back the requests that would buy or price from part of the market, until the node has caught up.
///
/// The server waits instead of its clients, so that programs which know nothing of catching up get the best price too.
@WriterActor
final class CatchUpGate {
  /// What a request depends on.
  enum Requirement: Sendable {
    case wholeBook
    /// The whole book, and the trades behind the spot index.
    case recentPrices
    /// A book that does not date from before a rest. Unlike a partial one, it cannot be accepted.
    case endOfRest
    /// The same, and the trades that were missed during the rest.
    case pricesOfRest

    func isMet(by core: NodeCore) -> Bool {
      switch self {
      case .wholeBook: core.hasWholeBook
      case .recentPrices: core.hasWholeBook && core.hasRecentPrices
      case .endOfRest: core.restState == .awake
      case .pricesOfRest: core.restState == .awake && !core.lacksPricesAfterRest
      }
    }
  }

  /// How long a node without peers gets to reach one before requests stop waiting for it.
  private static let dialingTime = Duration.seconds(10)

  private let node: NodeRuntime
  /// When the node began, woke or last lost a connection. Without peers, it has had none since then.
  private var lastContact = ContinuousClock.now

  init(node: NodeRuntime) {
    self.node = node
    node.observe { update in
      switch update {
      case .beginning, .disconnected, .restChanged(.waking): self.lastContact = .now
      default: break
      }
    }
  }

  /// How far the node has caught up; nil once it has. O(feeds).
  var progress: CatchUpDocument? {
    guard let catchUp = node.core.catchUp else { return nil }
    var document = CatchUpDocument(of: catchUp)
    document.isolated = isIsolated
    return document
  }

  private var isIsolated: Bool { node.core.peers.isEmpty && ContinuousClock.now - lastContact >= Self.dialingTime }

  /// Returns once the book is whole, or at once if the caller accepts part of the market.
  ///
  /// - Throws: if the node is still catching up after the longest wait, or is isolated.
  nonisolated func waitForWholeBook(unless isPartialAccepted: Bool?) async throws(Problem) {
    guard isPartialAccepted != true,
      let progress = await progress(afterWaitingFor: .wholeBook, atMost: Routes.Entry.longestChangeWait)
    else { return }
    throw .catchingUp(progress, takesConsent: true)
  }

  /// The same for a request that has no field for consent.
  nonisolated func wait(for requirement: Requirement, atMost limit: Duration = Routes.Entry.longestChangeWait)
    async throws(Problem)
  {
    guard let progress = await progress(afterWaitingFor: requirement, atMost: limit) else { return }
    throw .catchingUp(progress, takesConsent: false)
  }

  /// Nil if the requirement is met.
  private nonisolated func progress(afterWaitingFor requirement: Requirement, atMost limit: Duration) async
    -> CatchUpDocument?
  {
    await node.changes.waitUntil(atMost: limit) { await isWaitOver(for: requirement) }
    return await progress(lacking: requirement)
  }

  private func isWaitOver(for requirement: Requirement) -> Bool { requirement.isMet(by: node.core) || isIsolated }

  private func progress(lacking requirement: Requirement) -> CatchUpDocument? {
    // The request for prices may not have reached the core yet.
    requirement.isMet(by: node.core) ? nil : progress ?? CatchUpDocument(.fetchingPrices)
  }
}

extension Problem {
  /// - Parameter takesConsent: whether the request has the field `partial_market`.
  static func catchingUp(_ progress: CatchUpDocument, takesConsent: Bool) -> Problem {
    let cause =
      progress.isolated
      ? "no peers are connected, so the node does not know the current market; `status` says why"
      : "the node is \(progress.summary), so it may not know the best prices yet; try again in a moment"
    let consent =
      ". To use the orders that it has, add partial-market to a bid, offer or quote; "
      + "--partial-market to rent, launch or serve; or partial_market to an API request"
    return Problem(
      status: .serviceUnavailable, kind: CatchUpDocument.problemKind, title: "The node is catching up with the market",
      detail: takesConsent ? cause + consent : cause, catchUp: progress)
  }
}
