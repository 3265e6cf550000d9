import Gossip
import Market
import NodeCrypto
import Records
import Settlement
import Wire

/// Shows that its author is alive. It replaces the author's last one, and nobody stores it.
public struct Heartbeat: Signable, WireCoded {
  /// The purpose of the author's signature.
  public static let domain = SigningDomain.heartbeat

  /// When it was signed.
  public let time: Timestamp
  /// Where the author's feed ends. A node that holds less of the feed may lack a cancel, and does not count it.
  public let sequence: UInt64
  /// The time of the probe that it answers.
  public let answeredProbe: Timestamp?

  /// A heartbeat of a node whose feed ends at `sequence`.
  public init(time: Timestamp, sequence: UInt64, answering probe: Timestamp? = nil) {
    self.time = time
    self.sequence = sequence
    answeredProbe = probe
  }

  /// Asks whether another node runs with the same key. It is no sign of life.
  public static func probe(at time: Timestamp) -> Heartbeat { Heartbeat(time: time, sequence: 0) }

  /// Says that its author is stopping. Earlier versions take it for no sign of life, since they lack that entry.
  public static func goodbye(at time: Timestamp) -> Heartbeat { Heartbeat(time: time, sequence: Feed.goodbyeSequence) }

  /// Whether its author is stopping.
  public var isGoodbye: Bool { sequence == Feed.goodbyeSequence }

  /// Whether it asks for another node with the same key.
  public var isProbe: Bool { sequence == 0 }

  /// The heartbeat as a message.
  public var wire: WireHeartbeat {
    var wire = WireHeartbeat()
    wire.timeMs = time.wire
    wire.sequence = sequence
    wire.probeMs = answeredProbe?.wire ?? 0
    return wire
  }

  /// Reads a message and checks its fields.
  public init(wire: WireHeartbeat) throws(DocumentError) {
    time = try Field.time(wire.timeMs)
    sequence = wire.sequence
    answeredProbe = wire.probeMs == 0 ? nil : try Field.time(wire.probeMs)
  }
}

extension Signed<Heartbeat> {
  /// The heartbeat as it is gossiped.
  public var bulletin: Bulletin {
    var envelope = WireBulletin()
    envelope.heartbeat = wire
    var bulletin = Bulletin(subject: signer, slot: .heartbeat, time: statement.time, bytes: envelope.encoded())
    bulletin.isGoodbye = statement.isGoodbye
    return bulletin
  }
}
