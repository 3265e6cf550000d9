import Market
import ProviderTerms

/// What the provider's profile promised for a whole lease when it was sold.
public struct Promise: Hashable, Sendable {
  /// What the profile at the trade says.
  public var resources: LeaseResources
  /// Of a provider: what the profiles say that it replaced shortly before the trade. The renter may have bought by one of
  /// them, since a profile takes time to reach every node.
  public var superseded: [LeaseResources]
  /// For how many milliseconds after its end the files of an unattended lease are kept.
  public var keptMilliseconds: TimeSpan = 0
  /// Whether that also holds for a lease whose disk has a key.
  public var keepsDisks: Bool = false
  /// What ending early costs.
  public var earlyEnd: EarlyEndTerm?

  public init(_ resources: LeaseResources = LeaseResources(), superseded: [LeaseResources] = []) {
    self.resources = resources
    self.superseded = superseded
  }

  /// The largest disk that the renter may expect; nil when none was promised.
  public var diskBytes: Int64? { ([resources] + superseded).compactMap(\.diskBytes).max() }

  /// Whether the renter may have bought by a profile that promises a speed.
  var includesSpeed: Bool { resources.speed != nil || superseded.contains { $0.speed != nil } }

  /// What a machine lacks of any profile that the renter may have bought by; nil when it keeps them all.
  public func shortfall(of found: LeaseResources) -> String? {
    ([resources] + superseded).lazy.compactMap(found.shortfall).first
  }
}
