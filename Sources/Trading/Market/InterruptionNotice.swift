/// The two ways to sell an hour. An order trades only with orders of its own tier.
public enum Tier: CaseIterable, Sendable {
  /// The provider promises the whole lease.
  case firm
  /// The provider may end the lease after a notice.
  case interruptible

  /// The tier of an order or a trade with this notice.
  public init(_ notice: InterruptionNotice?) { self = notice == nil ? .firm : .interruptible }
}

/// How long an interruptible lease continues after its renter has been told that it ends.
public struct InterruptionNotice: Hashable, Sendable {
  /// A firm renter may have to wait for this long.
  public static let longestMilliseconds: TimeSpan = 600_000

  private let seconds: UInt16

  /// Nil unless the span is whole seconds, from one second to ``longestMilliseconds``.
  public init?(milliseconds: TimeSpan) {
    guard (1000...Self.longestMilliseconds).contains(milliseconds), milliseconds.isMultiple(of: 1000) else {
      return nil
    }
    seconds = UInt16(milliseconds / 1000)
  }

  /// Its length.
  public var duration: TimeSpan { .second * Int64(seconds) }

  /// The shortest notice that a node gives, or accepts by default. Markets with very short slots compress time for testing.
  public static func shortestMilliseconds(slotMilliseconds: TimeSpan) -> TimeSpan { min(30_000, slotMilliseconds) }
}

extension Offer {
  /// Whether it sells firm or interruptible hours.
  public var tier: Tier { Tier(attributes.notice) }
}

extension OrderBody {
  /// Whether it is for firm or interruptible hours.
  public var tier: Tier {
    switch self {
    case .offer(let offer): offer.tier
    case .bid(let bid): bid.requirements.tier
    }
  }
}
