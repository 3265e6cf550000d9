import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Store

/// Cancels the orders that nobody looks after: those of a tag whose program has fallen silent, and those of a token that is no
/// longer valid.
///
/// The node cannot know what happened while it was off, so every tag with a time limit has lapsed when it starts.
@WriterActor
final class TagTimeouts {
  private struct Timeout {
    let duration: TimeSpan
    var deadline: ContinuousClock.Instant
  }

  private nonisolated static let allowedMilliseconds: ClosedRange<TimeSpan> = 100...86_400_000
  private static let maximumTagsPerUser: Int = 1000
  /// Bounds how late a token's end is noticed after the clock has been set.
  private static let longestPause: Duration = .seconds(60)

  private let node: NodeRuntime
  private let standing: StandingRuntime
  private let tokens: TokenBook
  private var timeouts: [OrderLabel: Timeout] = [:]
  /// The orders with a label that may still trade.
  private var watched: Set<OrderID>
  private var timer: (due: ContinuousClock.Instant, task: Task<Void, any Error>)?

  init(node: NodeRuntime, standing: StandingRuntime, tokens: TokenBook) throws {
    self.node = node
    self.standing = standing
    self.tokens = tokens
    watched = Set(node.labels.orders)
    for (label, duration) in try node.store.tagTimeouts() {
      timeouts[label] = Timeout(duration: duration, deadline: .now)
    }
    sweep()
    // The core cannot take an event while its effects are being carried out.
    node.onLabel.set { order in WriterActor.post { self.watch(order) } }
    tokens.onRevocation.set { _ in WriterActor.post { self.sweep() } }
  }

  /// A request with a tag shows that its program is alive. It comes too late for orders whose time is already up.
  func renew(_ label: OrderLabel) {
    guard let timeout = timeouts[label] else { return }
    if timeout.deadline <= .now { sweep() }
    timeouts[label]?.deadline = .now + .milliseconds(timeout.duration)
  }

  private func watch(_ order: OrderID) {
    watched.insert(order)
    guard let timer else { return sweep() }
    if let left = node.labels[order].flatMap(remainingLife), .now + left < timer.due { sweep() }
  }

  /// Nil for orders without a time limit or a token.
  private func remainingLife(of label: OrderLabel) -> Duration? {
    let deadline = timeouts[OrderLabel(token: label.token, tag: label.tag)]?.deadline
    return [deadline.map { $0 - .now }, label.token.map(tokens.remainingLife)].compactMap(\.self).min()
  }

  private func setTimeout(of label: OrderLabel, to duration: TimeSpan?) throws {
    renew(label)
    guard timeouts[label]?.duration != duration else { return }
    let others = timeouts.keys.count { $0.token == label.token && $0 != label }
    guard others < Self.maximumTagsPerUser else {
      throw Problem.notNow("Too many tags", "\(others) tags have a time limit already; remove one first")
    }
    try node.store.setTimeout(of: label, to: duration)
    timeouts[label] = duration.map { Timeout(duration: $0, deadline: .now + .milliseconds($0)) }
    sweep()
  }

  private func sweep() {
    let now = node.clock.now
    let start = ContinuousClock.now
    var pause = Self.longestPause
    var lapsed: [OrderID] = []
    for order in watched {
      guard let label = node.labels[order], node.core.mayTrade(order, now: now) else {
        watched.remove(order)
        continue
      }
      guard let left = remainingLife(of: label) else { continue }
      if left > .zero { pause = min(pause, left) } else { lapsed.append(order) }
    }
    if !lapsed.isEmpty { cancel(lapsed) }
    timer.take()?.task.cancel()
    guard !watched.isEmpty else { return }
    let due = start + pause
    let task = Task {
      try await Task.sleep(until: due)
      sweep()
    }
    timer = (due, task)
  }

  private func cancel(_ orders: [OrderID]) {
    node.withdraw(orders)
    // A suspended offer would come back. If that is faster, its replacement has the label and is cancelled next.
    for order in orders where node.core.resumption.suspendedOfferIndex(of: order) != nil {
      Task { [standing] in try await standing.cancel(order) }
    }
  }
}

extension TagTimeouts: NodeFeature {
  nonisolated func addRoutes(to routes: inout Routes) {
    routes.add(API.setTagTimeout) { request in
      let timeout = try await request.body()
      let allowed = Self.allowedMilliseconds
      if let duration = timeout.cancelAfterMs, !allowed.contains(duration) {
        throw Problem.badRequest(
          "cancel_after_ms is \(duration); allowed: \(allowed.lowerBound) to \(allowed.upperBound)")
      }
      try self.tokens.requireTrading()
      if let label = try OrderLabel.ofCaller(tag: request.parameter("tag")) {
        try await self.setTimeout(of: label, to: timeout.cancelAfterMs)
      }
      return timeout
    }
  }
}

extension NodeCore {
  /// Whether one of our orders is open, or its hours may come back as another offer.
  func mayTrade(_ order: OrderID, now: Timestamp) -> Bool {
    ownOffers.canStillSell(order, now: now) || resumption.suspendedOfferIndex(of: order) != nil
  }
}
