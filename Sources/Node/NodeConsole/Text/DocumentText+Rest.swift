import NodeAPI

/// A node that rests, or does not.
extension DocumentText {
  /// What `peers` says of a resting node.
  public static let restingPeers: String = "No peers are connected, because the node rests until you need the market."

  /// The line of `status`; nil where nobody would expect the node to rest, or it soon will.
  func restLine(_ rest: RestDocument) -> String? {
    if let sinceMs = rest.sinceMs {
      return "resting since \(time.short(sinceMs)); the node wakes when you need the market"
    }
    return rest.awakeFor.flatMap(Self.cause).map { "not while \($0)" }
  }

  private static func cause(_ reason: RestDocument.Reason) -> String? {
    switch reason {
    case .setting, .provider, .unknown: nil
    case .server: "other nodes may join the market through this one"
    case .relay: "other nodes can dial this one, and it relays for them"
    case .recovery: "the node starts, has just been restored, or cannot write"
    case .order: "you have an open order"
    case .lease: "you have a lease, or its provider has not confirmed its end"
    case .claim: "you have a claim"
    case .payment: "a payment or a deposit is open"
    case .creditor: "the node looks for a provider with an unpaid balance"
    case .job: "you have a job"
    case .service: "a service is awake"
    case .client: "a page, a console or a program uses the node"
    }
  }
}
