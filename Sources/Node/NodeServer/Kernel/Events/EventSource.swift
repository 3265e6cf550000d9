import Foundation
import NodeAPI

/// Finds the events of some topics, while the ``EventHub`` has clients.
protocol EventSource: Sendable {
  var topics: Set<EventTopic> { get }
  /// Signals when there may be events. Without it the source is asked only at each tick.
  var changes: ChangeSignal? { get }

  /// Starts to report further topics, whose present state counts as known to all clients.
  func begin(_ topics: Set<EventTopic>) async
  /// The events since the last call. A tick also asks for those that time alone brings about.
  func collect(isTick: Bool) async -> EventBatch
  func end() async
}

extension EventSource {
  var changes: ChangeSignal? { nil }

  func begin(_ topics: Set<EventTopic>) async {}
  func end() async {}
}

struct EventBatch: Sendable {
  var events: [TopicEvent] = []
  /// Whether there were too many changes to report each of them.
  var isLost = false
}

/// An event before its document is encoded.
struct TopicEvent: Sendable {
  let topic: EventTopic
  let gpuClass: String?
  private let document: any Encodable & Sendable

  init(_ topic: EventTopic, _ document: some Encodable & Sendable, gpuClass: String? = nil) {
    self.topic = topic
    self.document = document
    self.gpuClass = gpuClass
  }

  /// The document in one line.
  var json: Data {
    do {
      return try NodeJSON.encode(document)
    } catch {
      preconditionFailure("a document does not encode: \(error)")
    }
  }
}
