import Market

/// A request with the terms that the renter has confirmed.
public struct PurchaseOrder: Codable, Hashable, Sendable {
  /// What was planned.
  public var request: PurchaseRequest
  /// The terms of one of its plans.
  public var terms: PurchaseTerms
  /// `true` only reports what earlier requests with the same key have bought, and places no new bid.
  @OmittedIfFalse public var isWithdrawn: Bool = false

  public init(request: PurchaseRequest, terms: PurchaseTerms) {
    self.request = request
    self.terms = terms
  }
}

/// What has become of a purchase.
public struct PurchaseOutcome: Codable, Hashable, Sendable {
  /// The state of the purchase.
  public enum State: String, OpenEnum {
    /// The leases exist.
    case bought
    /// A deposit or an answer is on its way. Repeat the request with the same key.
    case waiting
    /// Nothing was bought, because nothing is available on the confirmed terms. Plan again.
    case failed
    case unknown
  }

  /// While it is `waiting`, repeat the request with the same key. After `failed`, nothing was bought: plan again.
  public var state: State
  /// A lease for each machine; empty unless it is bought.
  public var leases: [LeaseDocument]
  /// The leases that continue the first part of a chain, the earliest first.
  public var laterLeases: [LeaseDocument]?
  /// What it waits for, why it has failed, or why another provider was taken.
  public var reason: String?
  /// `true` if it has failed because another buyer was faster.
  @OmittedIfFalse public var lostRace: Bool = false
  /// `true` if a provider has declined that may accept in a few seconds, as one does whose node has just started.
  @OmittedIfFalse public var wasTooEarly: Bool = false

  public init(_ state: State, leases: [LeaseDocument] = [], reason: String? = nil) {
    self.state = state
    self.leases = leases
    self.reason = reason
  }
}

extension API {
  /// Finds the best ways to buy something, without buying it.
  public static let planPurchase = APIRoute<PurchaseRequest, PurchasePlans>(
    .post, "purchases/plan", access: .token, need: .book)
  /// With this `Prefer` header, a long search for plans answers early, with its progress.
  public static let progressPreference: String = "respond-async"
  /// Carries out a plan.
  public static let purchase = APIRoute<PurchaseOrder, PurchaseOutcome>(
    .post, "purchases", access: .token, repetition: .transactional, need: .book)
}
