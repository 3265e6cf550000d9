import Foundation
import NIOCore
import NodeAPI

/// The events that one client has asked for.
struct EventFilter: Sendable {
  var topics = Set(EventTopic.allCases)
  /// The only class whose book and trades the client gets; nil for all.
  var gpuClass: String?

  func takes(_ topic: EventTopic, _ gpuClass: String?) -> Bool {
    topics.contains(topic) && (self.gpuClass == nil || gpuClass == nil || gpuClass == self.gpuClass)
  }
}

/// The latest events of the node, numbered, as they go over the wire (WHATWG HTML, section 9.2, server-sent events).
///
/// All clients read the same log, each from its own position, so a slow client costs no memory. A client whose position
/// the log no longer covers is told to fetch everything again: see ``next(after:filter:)``.
struct EventLog: Sendable {
  /// The most events in the log.
  static let maximumCount = 8192
  /// The most bytes of events in the log.
  static let maximumBytes = 8 << 20
  /// The most bytes that ``next(after:filter:)`` gives, unless one event is longer.
  static let batchBytes = 64 << 10

  /// The next events for a client, and its new position.
  enum Step: Equatable {
    /// The client cannot resume and has to fetch everything.
    case reset(ByteBuffer, position: UInt64)
    /// Some events; empty when the filter takes none of them.
    case events(ByteBuffer, position: UInt64)
    /// The client has seen everything.
    case upToDate
  }

  private struct Event: Sendable {
    let number: UInt64
    let topic: EventTopic
    let gpuClass: String?
    let frame: ByteBuffer
  }

  /// The beginning of all ids since this start of the node.
  let start: String
  /// The number of the last event.
  private(set) var last: UInt64 = 0
  /// The earliest position from which a client can resume.
  private var first: UInt64 = 0
  private var events = CircularBuffer<Event>()
  private(set) var byteCount = 0

  /// The number of events in the log.
  var count: Int { events.count }

  /// An empty log.
  init(start: String) {
    self.start = start
  }

  /// Adds an event. Its document is JSON on one line.
  mutating func append(_ topic: EventTopic, gpuClass: String? = nil, json: Data) {
    last += 1
    let frame = frame(topic.rawValue, json)
    events.append(Event(number: last, topic: topic, gpuClass: gpuClass, frame: frame))
    byteCount += frame.readableBytes
    while events.count > Self.maximumCount || byteCount > Self.maximumBytes, let oldest = events.popFirst() {
      byteCount -= oldest.frame.readableBytes
      first = oldest.number
    }
  }

  /// Notes that events may be missing: clients with an earlier position cannot resume.
  mutating func breakOff() {
    last += 1
    first = last
    events.removeAll()
    byteCount = 0
  }

  /// The position behind the event with `id`; nil when the id is not from this log.
  func position(ofID id: String) -> UInt64? {
    let parts = id.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, parts[0] == start, let number = UInt64(parts[1]), number <= last else { return nil }
    return number
  }

  /// The next events for a client.
  ///
  /// - Parameter position: that of the last event that the client has seen; nil for a new client.
  /// - Complexity: O(events in the log), usually O(events given).
  func next(after position: UInt64?, filter: EventFilter) -> Step {
    guard let position, position >= first else { return .reset(frame("reset", Data("{}".utf8)), position: last) }
    guard position < last else { return .upToDate }
    var out = ByteBuffer()
    var reached = position
    // The events in the log have consecutive numbers.
    let skipped = events.first.map { Int(clamping: Int64(position) - Int64($0.number) + 1) } ?? 0
    for event in events.dropFirst(max(0, skipped)) {
      if filter.takes(event.topic, event.gpuClass) {
        if out.readableBytes > 0, out.readableBytes + event.frame.readableBytes > Self.batchBytes { break }
        out.writeImmutableBuffer(event.frame)
      }
      reached = event.number
    }
    return .events(out, position: reached)
  }

  /// A comment that keeps a connection open. It has the client's position as its id, so that a client resumes from
  /// there even when none of the events were for it.
  func heartbeat(at position: UInt64) -> ByteBuffer { ByteBuffer(string: ":\nid: \(start)-\(position)\n\n") }

  private func frame(_ name: String, _ json: Data) -> ByteBuffer {
    var frame = ByteBuffer(string: "id: \(start)-\(last)\nevent: \(name)\ndata: ")
    frame.writeBytes(json)
    frame.writeString("\n\n")
    return frame
  }
}
