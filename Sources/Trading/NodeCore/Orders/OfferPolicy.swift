import Market

/// What the owner of a node demands of the offers that are placed on it, and what they say of the machine where they say
/// nothing themselves. It concerns nobody else: whether an order is valid never depends on it.
public struct OfferPolicy: Hashable, Sendable {
  /// The rules' names, which are the configuration's keys.
  public enum Rule {
    /// Whether new offers are taken.
    public static let accept = "offers.accept"
    /// The lowest price of a class; the class's id follows behind a dot.
    public static let minimumPrice = "offers.minimum_price"
    /// The most GPUs in open offers.
    public static let maximumOpenGPUs = "offers.maximum_open_gpus"
    /// What idle work earns.
    public static let idleEarnings = "idle.earns"
    /// How many GPUs the machine has.
    public static let worker = "worker"
  }

  /// Whether new offers are taken; open ones stay.
  public var acceptsOffers = true
  /// The lowest price of each class that has one.
  public var minimumPrices: [GPUClassIndex: Price] = [:]
  /// What idle work earns on each class, below which it is not rented either.
  public var idlePrices: [GPUClassIndex: Price] = [:]
  /// The end of a power event, before which nothing is offered.
  public var shedUntil: Slot?
  /// The same for each machine, during a power event that concerns only some machines of a cluster.
  public var shedMachines: [MachineName: Slot] = [:]
  /// The most GPUs in open offers together; nil for any number.
  public var maximumOpenGPUs: Int64?
  /// What an offer says of the machine where it says nothing.
  public var attributes = Attributes()

  /// A policy that demands and adds nothing.
  public init() {}

  /// The order with what it does not say of the machine added. A bid stays as it is.
  public func completing(_ body: OrderBody) -> OrderBody {
    guard case .offer(var offer) = body, !attributes.isEmpty else { return body }
    for attribute in Attribute.allCases where !offer.attributes.states(attribute) {
      offer.attributes.copy(attribute, from: attributes)
    }
    return .offer(offer)
  }

  /// Why an order is not placed or amended so; nil when nothing stands against it. An amend is refused only for what it
  /// makes worse: what a policy forbids later can still be reduced.
  ///
  /// - Parameters:
  ///   - old: the order before an amend; nil of a new one.
  ///   - openGPUs: the GPUs in the node's open offers, this one among them; asked for only when it matters.
  public func violation(
    of body: OrderBody, replacing old: OrderBody?, openGPUs: @autoclosure () -> Int64, genesis: Genesis
  ) -> PolicyViolation? {
    guard case .offer(let offer) = body else { return nil }
    if old == nil, !acceptsOffers {
      return PolicyViolation(rule: Rule.accept, reason: "new offers are turned off, but open offers stay on sale")
    }
    if let shedUntil, offer.window.start < shedUntil {
      return PolicyViolation(
        rule: "shed", reason: "the offer overlaps a power event; offer later hours, or end the event with `shed off`")
    }
    let (stated, idle) = (
      minimumPrices[offer.gpuClass] ?? Price(micros: 0), idlePrices[offer.gpuClass] ?? Price(micros: 0)
    )
    if case let minimum = max(stated, idle), offer.price < min(minimum, old?.price ?? minimum) {
      return PolicyViolation(
        rule: stated < idle ? Rule.idleEarnings : "\(Rule.minimumPrice).\(genesis.gpuClass(at: offer.gpuClass).id)",
        reason: "the price \(Decimal.format(micros: offer.price.micros)) is below this node's minimum of "
          + "\(Decimal.format(micros: minimum.micros)) \(genesis.currency) per GPU-hour")
    }
    if let maximum = maximumOpenGPUs, old.map({ offer.gpus > $0.gpus }) ?? true {
      let together = openGPUs() - Int64(old?.gpus ?? 0) + Int64(offer.gpus)
      if together > maximum {
        return PolicyViolation(
          rule: Rule.maximumOpenGPUs,
          reason: "this offer would bring the GPUs in open offers to \(together), but the limit is \(maximum)")
      }
    }
    return nil
  }
}

/// A rule of the owner's policy that an order breaks.
public struct PolicyViolation: Error, Equatable, Sendable, CustomStringConvertible {
  /// The rule's name, which is the configuration's key.
  public let rule: String
  /// A sentence that says how the order breaks it.
  public let reason: String

  public init(rule: String, reason: String) {
    self.rule = rule
    self.reason = reason
  }

  /// How the order breaks the rule, and the rule's name.
  public var description: String { "\(reason) (rule: \(rule))" }
}
