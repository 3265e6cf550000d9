/// The versions of an evidence file's format. A node writes the last, and verifies them all.
public enum EvidenceVersion: String, Sendable {
  case first = "p2pnode-evidence-v1"
  /// The revenue of a lease differs from its reading.
  case extended = "p2pnode-evidence-v2"
  /// A lease has the result of a speed test.
  case measured = "p2pnode-evidence-v3"
  /// Any leases. A check may state that its renter was late.
  case current = "p2pnode-evidence-v4"
}
