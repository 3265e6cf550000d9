import Market
import NodeCrypto

/// Makers that do not answer this node's proposals, or reject many in a row. Their orders are not taken for a while,
/// and for twice as long each time. Otherwise cheap offers that nobody means to sell could keep a bid from real ones.
///
/// This is the node's own experience and proves nothing. It only decides whose orders the node tries next. A restart
/// forgets it, which costs one more attempt.
struct SilentMakers: Sendable {
  /// The most makers that are remembered. If there are more, the one that would be forgotten first is.
  static let maximumCount = 1024
  /// How often the first span is doubled at most.
  static let maximumDoublings = 6
  /// This many rejects in a row count as one silence.
  static let rejectsInARow = 8

  /// A maker's silences are remembered for this many times as long as the maker was avoided, since it shows only some
  /// time after the next attempt whether it answers now.
  static let memory: Int64 = 8

  private struct Conduct {
    var silences = 0
    var rejects = 0
    var avoidedUntil = Timestamp.zero
    var rememberedUntil = Timestamp.zero
  }

  private var makers: [NodeID: Conduct] = [:]
  /// The makers whose orders are not taken now.
  private(set) var avoided: Set<NodeID> = []
  /// The first moment at which ``expire(now:)`` has something to do; nil when there is none.
  private(set) var nextDue: Timestamp?

  /// How many makers are remembered.
  var count: Int { makers.count }

  /// When the orders of a maker that is avoided are taken again; nil if it is not avoided.
  func avoidedUntil(_ maker: NodeID) -> Timestamp? {
    avoided.contains(maker) ? makers[maker]?.avoidedUntil : nil
  }

  /// A maker has not answered. Other proposals that it got before this was known do not count again.
  ///
  /// - Parameter span: for how long it is left alone the first time, in milliseconds; at most a day.
  mutating func wasSilent(_ maker: NodeID, at time: Timestamp, span: TimeSpan) {
    guard avoided.insert(maker).inserted else { return }
    update(maker) { conduct in
      conduct.rejects = 0
      conduct.silences = min(conduct.silences + 1, Self.maximumDoublings + 1)
      let span = Backoff(first: span, longest: .max).pause(doubled: conduct.silences - 1)
      conduct.avoidedUntil = time + span
      conduct.rememberedUntil = time + Self.memory * span
    }
  }

  mutating func rejected(_ maker: NodeID, at time: Timestamp, span: TimeSpan) {
    guard !avoided.contains(maker) else { return }
    if makers[maker]?.rejects == Self.rejectsInARow - 1 { return wasSilent(maker, at: time, span: span) }
    update(maker) { conduct in
      conduct.rejects += 1
      conduct.rememberedUntil = max(conduct.rememberedUntil, time + span)
    }
  }

  /// A maker has accepted, maybe late, which makes up for one silence.
  ///
  /// - Returns: whether its orders may be taken again.
  mutating func accepted(_ maker: NodeID) -> Bool {
    guard let conduct = makers[maker] else { return false }
    guard conduct.silences > 1 else {
      makers[maker] = nil
      updateDue()
      return avoided.remove(maker) != nil
    }
    update(maker) { ($0.silences, $0.rejects) = ($0.silences - 1, 0) }
    return false
  }

  /// Stops avoiding makers whose time is up at `now`, and some time later forgets their silences.
  ///
  /// - Returns: whether the orders of any maker may be taken again.
  mutating func expire(now: Timestamp) -> Bool {
    guard let due = nextDue, due <= now else { return false }
    let before = avoided.count
    // Each maker is looked at by itself, so the order of this loop has no effect.
    for (maker, conduct) in makers {
      if conduct.avoidedUntil <= now { avoided.remove(maker) }
      if conduct.rememberedUntil <= now { makers[maker] = nil }
    }
    updateDue()
    return avoided.count < before
  }

  private mutating func update(_ maker: NodeID, _ change: (inout Conduct) -> Void) {
    var conduct = makers[maker] ?? Conduct()
    change(&conduct)
    if makers[maker] == nil, makers.count >= Self.maximumCount { forgetOne() }
    makers[maker] = conduct
    updateDue()
  }

  private mutating func forgetOne() {
    let first = makers.min { ($0.value.rememberedUntil, $0.key) < ($1.value.rememberedUntil, $1.key) }
    guard let maker = first?.key else { return }
    makers[maker] = nil
    avoided.remove(maker)
  }

  private mutating func updateDue() {
    nextDue = makers.map { avoided.contains($0) ? $1.avoidedUntil : $1.rememberedUntil }.min()
  }
}

extension SilentMakers {
  /// Everything that decides what it does next, ascending by maker.
  var summary: [(maker: NodeID, silences: Int, rejects: Int, avoidedUntil: Timestamp, rememberedUntil: Timestamp)] {
    makers.sorted { $0.key < $1.key }.map {
      ($0.key, $0.value.silences, $0.value.rejects, $0.value.avoidedUntil, $0.value.rememberedUntil)
    }
  }
}
