import Gossip
import Records
import Wire

/// What a relay would carry between two nodes.
public struct RelayTerms: Hashable, Sendable {
  /// Why it would not even carry a shell.
  public var refusal: RelayRefusal?
  /// What the two nodes can still transfer this month.
  public var transferBytes: Int64
  /// Shared by all of its circuits.
  public var megabitsPerSecond: Int64
  /// Where it introduces nodes over IPv6.
  public var ipv6: PeerAddress?

  public init(refusal: RelayRefusal?, transferBytes: Int64, megabitsPerSecond: Int64, ipv6: PeerAddress?) {
    self.refusal = refusal
    self.transferBytes = transferBytes
    self.megabitsPerSecond = megabitsPerSecond
    self.ipv6 = ipv6
  }

  var wire: WireRelayTerms {
    var wire = WireRelayTerms()
    wire.streamRefusal = UInt32(refusal?.rawValue ?? 0)
    wire.transferBytes = UInt64(transferBytes)
    wire.mbitPerSecond = UInt64(megabitsPerSecond)
    wire.ipv6 = ipv6?.description ?? ""
    return wire
  }

  init(wire: WireRelayTerms) throws(DocumentError) {
    if wire.streamRefusal != 0 { refusal = try Field.choice(wire.streamRefusal, "stream_refusal") as RelayRefusal }
    transferBytes = try Field.number(wire.transferBytes, "transfer_bytes", 0...1 << 52)
    megabitsPerSecond = try Field.number(wire.mbitPerSecond, "mbit_per_second", 1...1_000_000)
    ipv6 = try Field.address(wire.ipv6, "ipv6")
  }
}

extension Field {
  /// Reads an IP address with a port; nil if the field is empty.
  static func address(_ text: String, _ name: String) throws(DocumentError) -> PeerAddress? {
    guard !text.isEmpty else { return nil }
    guard let address = PeerAddress(text), address.isNumeric, address.description == text else {
      throw .field(name, value: "not an address", allowed: "an IP address and a port")
    }
    return address
  }
}
