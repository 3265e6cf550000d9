import NodeCrypto
import Records
import Settlement

/// One of the two sides of a lease.
public enum Party: UInt8, Hashable, Sendable {
  /// The owner of the machine.
  case provider = 1
  /// The buyer of the trade, who uses the machine.
  case renter = 2

  /// The other side.
  public var other: Party { self == .provider ? .renter : .provider }
}

extension Cosigned where Statement.Role == Party {
  /// Whether both parties have signed.
  public var isAgreed: Bool { isSigned(by: .provider) && isSigned(by: .renter) }
}

extension Terms {
  public func node(_ party: Party) -> NodeID { party == .provider ? provider : buyer }
}
