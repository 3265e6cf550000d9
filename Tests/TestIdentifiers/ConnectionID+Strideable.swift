import Wire

/// Lets a test loop over connections.
extension ConnectionID: Strideable {
  public func distance(to other: Self) -> Int { rawValue.distance(to: other.rawValue) }
  public func advanced(by count: Int) -> Self { Self(rawValue: rawValue.advanced(by: count)) }
}
