import Market

/// A timer of a running node. Of several times for which it is set, the earliest counts.
final class Alarm {
  private unowned let node: RunningNode
  private let ring: () -> Void
  private var due = Timestamp.maximum

  init(on node: RunningNode, ring: @escaping () -> Void) {
    self.node = node
    self.ring = ring
  }

  func set(after milliseconds: TimeSpan) {
    let time = node.world.time + milliseconds
    guard time < due else { return }
    due = time
    node.after(milliseconds) { [self] in
      guard due == time else { return }
      due = .maximum
      ring()
    }
  }
}
