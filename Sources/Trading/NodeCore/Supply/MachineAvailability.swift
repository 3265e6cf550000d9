import Market
import NodeCrypto

/// Whether and when this node's machine can sell. A node without a worker keeps the default, which restricts nothing.
public struct MachineAvailability: Hashable, Sendable {
  /// Whether the machine sells. Each reason is a sentence for the owner.
  public enum State: Hashable, Sendable {
    /// Offers trade as usual.
    case selling
    /// A short interruption, such as a restart of the worker. Open offers stay in the book, but do not trade.
    case interrupted(reason: String)
    /// The machine is out of service, and its offers are withdrawn.
    case down(reason: String)
  }

  /// Whether the machine sells.
  public var state = State.selling
  /// The slots in which the owner needs the machine.
  public var maintenance: [SlotRange] = []
  /// How many GPUs each lease still has of those that the owner has taken back. The machine's stock lacks them already.
  public var ownersGPUsInUse: [TradeID: Int64] = [:]
  /// The version of the GPUs' driver, valid as an attribute; nil when it is unknown.
  public var driver: String?

  /// A machine that sells at all times.
  public init() {}

  /// Why the machine cannot sell now; nil when it can.
  public var obstacle: String? {
    switch state {
    case .selling: nil
    case .interrupted(let reason), .down(let reason): reason
    }
  }

  /// Whether the machine is out of service.
  public var isDown: Bool {
    if case .down = state { true } else { false }
  }

  /// The attributes with the machine's driver, marked as probed. A driver that the owner has declared is kept.
  public func addingDriver(to attributes: Attributes) -> Attributes {
    let isDeclared = attributes.states(.driver) && !attributes.probed.contains(.driver)
    guard let driver, !isDeclared else { return attributes }
    var completed = attributes
    completed.driver = driver
    completed.probed.insert(.driver)
    return completed
  }

  /// Whether the attributes claim to have probed another driver than the one that the machine has now.
  func hasReplacedDriver(of attributes: Attributes) -> Bool {
    guard let driver, attributes.probed.contains(.driver) else { return false }
    return attributes.driver != driver
  }

  /// The first maintenance window that overlaps the part of `slots` from `first` on.
  func maintenance(in slots: SlotRange, from first: Slot) -> SlotRange? {
    guard let remaining = slots.remainder(from: first) else { return nil }
    return maintenance.first { $0.common(with: remaining) != nil }
  }

  /// The parts of `slots` outside all maintenance windows, ascending.
  func partsOutsideMaintenance(of slots: SlotRange) -> [SlotRange] {
    var parts: [SlotRange] = []
    var start = slots.start
    for window in maintenance.compactMap(slots.common).sorted(by: { $0.start < $1.start }) {
      if start < window.start { parts.append(SlotRange(start: start, end: window.start)) }
      start = max(start, window.end)
    }
    if start < slots.end { parts.append(SlotRange(start: start, end: slots.end)) }
    return parts
  }
}

extension SlotRange {
  /// The slots from `first` on; nil without any.
  func remainder(from first: Slot) -> SlotRange? {
    first < end ? SlotRange(start: max(start, first), end: end) : nil
  }
}
