extension AccountLineDocument {
  /// Whether it is a bill for hours that were delivered by hand, which this node's owner has yet to confirm.
  public var awaitsConfirmation: Bool { byHand && state == .claimed && amountMicros < 0 }
}
