import NodeAPI

/// Reports each document of a topic that is new or has changed.
actor DocumentEvents<Document: Encodable & Equatable & Sendable>: EventSource {
  /// Returns the documents that may have changed since its last call, by their ids, and nil for those that are gone.
  typealias Candidates = @Sendable (_ isTick: Bool) async -> [String: Document?]

  let changes: ChangeSignal?
  private let topic: EventTopic
  private let candidates: Candidates
  private var shown: [String: Document] = [:]

  init(_ topic: EventTopic, changes: ChangeSignal? = nil, candidates: @escaping Candidates) {
    self.topic = topic
    self.changes = changes
    self.candidates = candidates
  }

  nonisolated var topics: Set<EventTopic> { [topic] }

  func begin(_ topics: Set<EventTopic>) async { _ = await collect(isTick: true) }

  func collect(isTick: Bool) async -> EventBatch {
    var batch = EventBatch()
    for (id, document) in await candidates(isTick).sorted(by: { $0.key < $1.key }) where shown[id] != document {
      shown[id] = document
      if let document { batch.events.append(TopicEvent(topic, document)) }
    }
    return batch
  }
}
