import Market

/// How long a provider reserves hours for a buyer that has the last word on a trade.
///
/// No timeout can undo a trade in the feeds, because a silent buyer may have agreed. But a provider cannot wait for every
/// laptop that was closed, so it offers the hours again, and ends the lease if the answer does arrive.
extension Terms {
  /// How long an answer may take to reach the provider.
  private static let deliveryMilliseconds: TimeSpan = 60_000

  /// Whether the provider has stopped waiting for the buyer's answer.
  public func hasReservationLapsed(at time: Timestamp) -> Bool {
    guard let answerDeadline = leg?.confirmBy ?? (taker == provider ? deadline : nil) else { return false }
    return time > answerDeadline + Self.deliveryMilliseconds
  }
}
