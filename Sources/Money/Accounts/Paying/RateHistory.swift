import Market
import Payments

/// The rates that the owner has stated, and when, by this node's clock.
///
/// A payer can be shown a rate just before the owner replaces it, so a replaced rate stays valid for a grace period. The
/// date of a payment plays no part in that, because the payer chooses it.
public struct RateHistory: Hashable, Sendable, Codable {
  private struct Entry: Hashable, Codable {
    let rate: MethodRate
    let source: String
    let setMs: Timestamp
    /// Nil while the settings state it.
    var replacedMs: Timestamp?

    func isCurrentRate(of method: PaymentMethod) -> Bool {
      replacedMs == nil && rate == MethodRate(method) && source == method.rate?.source
    }
  }

  private var entries: [Entry] = []

  /// A history without rates.
  public init() {}

  /// Records the rates in the owner's settings, and forgets those whose grace period is over.
  ///
  /// - Returns: the policy that applies now. It accepts the rates in their grace period, and the source of each stale
  ///   rate says when it was set, so that payers see its age too.
  public mutating func update(with stated: MoneyPolicy, now: Timestamp) -> MoneyPolicy {
    for index in entries.indices where entries[index].replacedMs == nil {
      let isStillStated = stated.methods.contains(where: entries[index].isCurrentRate(of:))
      if !isStillStated { entries[index].replacedMs = now }
    }
    entries.removeAll { entry in
      guard let replacedMs = entry.replacedMs else { return false }
      return now - replacedMs >= stated.rateGraceMilliseconds
    }

    var policy = stated
    policy.formerRates = Set(entries.filter { $0.replacedMs != nil }.map(\.rate))
    for (index, method) in stated.methods.enumerated() {
      guard let rate = method.rate, let methodRate = MethodRate(method) else { continue }
      if let entry = entries.first(where: { $0.isCurrentRate(of: method) }) {
        policy.methods[index].rate = rate.revealingAge(setAt: entry.setMs, now: now)
      } else {
        entries.append(Entry(rate: methodRate, source: rate.source, setMs: now))
      }
    }
    return policy
  }
}

/// The rate of one payment method. It leaves out the source, which does not change what a payment is worth.
struct MethodRate: Hashable, Sendable, Codable {
  private let kind: UInt8
  private let currency: String
  private let micros: Int64

  /// Nil for a method without a rate.
  init?(_ method: PaymentMethod) {
    guard let rate = method.rate else { return nil }
    kind = method.kind.rawValue
    currency = method.currency
    micros = rate.micros
  }
}

extension MoneyPolicy {
  /// Whether a payment by this method goes to one of the owner's present addresses, at a rate that is valid.
  public func accepts(_ method: PaymentMethod) -> Bool {
    guard let stated = methods.first(where: method.hasSameDestination(as:)) else { return false }
    let rate = MethodRate(method)
    return rate == MethodRate(stated) || rate.map(formerRates.contains) == true
  }
}

extension PaymentMethod {
  /// Whether the two methods differ at most in their rates.
  func hasSameDestination(as other: PaymentMethod) -> Bool {
    var atOtherRate = self
    atOtherRate.rate = other.rate
    return atOtherRate == other
  }
}
