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

    func isMet(by core: NodeCore) -> Bool {
      switch self {
      case .wholeBook: core.hasWholeBook
      case .recentPrices: core.hasWholeBook && core.hasRecentPrices
      }
    }
  }

  /// Clients give up after 30 s, of which a bid may need 20 for its deposit.
  private static let longestWait = Duration.seconds(8)
  /// How long a node without peers gets to reach one before requests stop waiting for it.
  private static let dialingTime = Duration.seconds(10)

  private let node: NodeRuntime
  /// When the node began or last lost a connection. Without peers, it has had none since then.
  private var lastContact = ContinuousClock.now

  init(node: NodeRuntime) {
    self.node = node
    node.observe { update in
      switch update {
      case .beginning, .disconnected: self.lastContact = .now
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
    guard isPartialAccepted != true, let progress = await progress(afterWaitingFor: .wholeBook) else { return }
    throw .catchingUp(progress, takesConsent: true)
  }

  /// The same for a request that has no field for consent.
  nonisolated func wait(for requirement: Requirement) async throws(Problem) {
    guard let progress = await progress(afterWaitingFor: requirement) else { return }
    throw .catchingUp(progress, takesConsent: false)
  }

  /// Nil if the requirement is met.
  private nonisolated func progress(afterWaitingFor requirement: Requirement) async -> CatchUpDocument? {
    await node.changes.waitUntil(atMost: Self.longestWait) { await isWaitOver(for: requirement) }
    return await progress(lacking: requirement)
  }

  private func isWaitOver(for requirement: Requirement) -> Bool { requirement.isMet(by: node.core) || isIsolated }

  private func progress(lacking requirement: Requirement) -> CatchUpDocument? {
    requirement.isMet(by: node.core) ? nil : progress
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
