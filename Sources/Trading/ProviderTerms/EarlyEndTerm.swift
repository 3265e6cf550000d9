/// What it costs a renter to end a lease before its window is over.
public enum EarlyEndTerm: UInt8, CaseIterable, Sendable {
  /// The whole window.
  case wholeWindow = 1
  /// The time used, or the time for which the booking was held before its start if that is longer. Otherwise every
  /// booking would be a free option.
  case timeUsed = 2
}
