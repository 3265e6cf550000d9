/// How a genesis file is read and hashed. Every market has the same rules, whatever its file's format.
public enum GenesisFormat: String, CaseIterable, Sendable {
  /// The id is the hash of the file's bytes, and the file lists all GPU classes.
  case v1 = "p2pnode-network-v1"
  /// The id is the hash of the rules in canonical form, and GPU classes come from the ``GPUCatalogue``.
  case v2 = "p2pnode-network-v2"
  /// It is read like the second. New markets have this one.
  case v3 = "p2pnode-network-v3"

  /// Whether GPU classes come from the ``GPUCatalogue``, so that updates add more.
  public var hasCatalogue: Bool { self != .v1 }

  /// The lowest protocol version that means today's rules. Version 4 gave other rules to the first two formats.
  public var minimumProtocol: UInt32 { self == .v3 ? 4 : 5 }
}
