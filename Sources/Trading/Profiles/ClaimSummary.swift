import Market
import NodeCrypto
import Records
import Wire

/// The claims that bind a provider. Investors see what is promised, and a provider that has lost its store sees whether
/// all claims have come back.
public struct ClaimSummary: Hashable, Sendable {
  /// When a claim was last registered or closed.
  public let time: Timestamp
  /// How many claims bound the provider at that time.
  public let count: Int64
  /// The hash of their ids.
  public let digest: Digest
  /// The most that shares take of any class's earnings from now on, in hundredths of a percent.
  public let promisedBasisPoints: Int64

  /// The summary of the claims with these ids, in any order.
  public init(of claims: [Digest], time: Timestamp, promisedBasisPoints: Int64) {
    self.time = time
    self.promisedBasisPoints = promisedBasisPoints
    count = Int64(claims.count)
    digest = Blake2b.hash(claims.sorted().flatMap(\.bytes))
  }

  init(wire: WireClaimSummary) throws(DocumentError) {
    time = try Field.time(wire.timeMs)
    count = Int64(wire.count)
    digest = try Field.identifier(wire.digest, "digest")
    promisedBasisPoints = Int64(wire.promisedBasisPoints)
  }

  var wire: WireClaimSummary {
    var wire = WireClaimSummary()
    wire.timeMs = time.wire
    wire.count = UInt32(clamping: count)
    wire.digest = .init(digest.bytes)
    wire.promisedBasisPoints = UInt32(clamping: promisedBasisPoints)
    return wire
  }
}
