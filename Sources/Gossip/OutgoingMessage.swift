import Market
import Wire

/// Encodes messages for peers.
public enum OutgoingMessage {
  package static func encode(_ message: WirePeerMessage.OneOf_Message) -> [UInt8] {
    var out = WirePeerMessage()
    out.message = message
    return out.encoded()
  }

  /// A ping or pong that carries `summary`.
  ///
  /// - Parameter clock: the time for a pong to tell.
  public static func summary(_ kind: SummaryKind, id: UInt64, summary: Summary, clock: Timestamp? = nil) -> [UInt8] {
    switch kind {
    case .ping, .pageEnd:
      var ping = WirePing()
      ping.id = id
      ping.summary = summary.wire
      return encode(.ping(ping))
    case .pong:
      var pong = WirePong()
      pong.id = id
      pong.summary = summary.wire
      pong.clockMs = clock?.wire ?? 0
      return encode(.pong(pong))
    }
  }

  /// Part of an answer to a fetch: entries as they are stored, in the order asked for.
  public static func fetchAnswer(
    id: UInt64, entries: [(bytes: [UInt8], signature: [UInt8])], done: Bool
  ) -> [UInt8] {
    var answer = WireFetchAnswer()
    answer.id = id
    answer.entries = entries.map { entry in
      var out = WireSignedEntry()
      out.entry = .init(entry.bytes)
      out.signature = .init(entry.signature)
      return out
    }
    answer.done = done
    return encode(.fetchAnswer(answer))
  }

  /// Wraps an encoded message about receipts.
  public static func receipts(_ bytes: [UInt8]) -> [UInt8] { encode(.receipts(.init(bytes))) }

  static func push(_ entry: SignedEntry) -> [UInt8] {
    var message = WirePush()
    message.entries = [entry.wire]
    return encode(.push(message))
  }
}

extension [GossipEffect] {
  mutating func send(_ message: WirePeerMessage.OneOf_Message, to connection: ConnectionID, priority: SendPriority) {
    append(.send(connection: connection, message: OutgoingMessage.encode(message), priority: priority))
  }

  mutating func send(_ message: BulletinMessage, to connection: ConnectionID) {
    send(.bulletins(message.wire), to: connection, priority: .answer)
  }

  /// Pushes an entry over `connections`, beginning with those that are also in `urgent`.
  mutating func push(_ entry: SignedEntry, to connections: [ConnectionID], first urgent: [ConnectionID]) {
    let bytes = OutgoingMessage.push(entry)
    for connection in urgent where connections.contains(connection) {
      append(.send(connection: connection, message: bytes, priority: .urgent))
    }
    for connection in connections where !urgent.contains(connection) {
      append(.send(connection: connection, message: bytes, priority: .entry))
    }
  }
}
