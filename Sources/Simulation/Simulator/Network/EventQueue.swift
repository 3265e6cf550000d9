/// The kind of a scheduled event. Payloads are in the pools of ``VirtualNetwork``.
enum EventKind: UInt8 {
  /// A node's timer fires.
  case wake
  /// A ``NodeEvent`` for a node's core; the payload is in a pool.
  case post
  /// A node handles the events it has collected.
  case drain
  /// A node's commit finishes.
  case commit
  /// A node sends the next part of a history answer; the job is in a pool.
  case serve
  /// A dial succeeds or fails; the payload is in a pool.
  case dial
  /// The next item in transit arrives at the other end of a lane.
  case arrive
  /// A lane can transmit the next queued message.
  case transmit
  /// A closure scheduled by a test or a run; the payload is in a pool.
  case action
}

/// One scheduled event. It holds no references, so that moving it within the heap is cheap.
struct Event {
  /// Due time in microseconds since the start of the virtual clock.
  var time: Int64
  /// Breaks ties: of two events at the same time, the one scheduled first comes first.
  var order: UInt64
  /// Index of the participant or of the lane.
  var subject: Int32
  /// The life of the node that the event belongs to; events for an earlier life are dropped.
  var life: Int32
  /// Index in the pool of the event's kind.
  var payload: Int32
  var kind: EventKind

  func precedes(_ other: Event) -> Bool { time == other.time ? order < other.order : time < other.time }
}

/// Pending events in a heap with four children per node: half as deep as a binary heap, and siblings share a cache
/// line. Insertion and removal take O(log n).
struct EventQueue {
  private var heap: ContiguousArray<Event> = []
  private var nextOrder: UInt64 = 0

  var count: Int { heap.count }
  var nextTime: Int64? { heap.first?.time }

  mutating func insert(_ kind: EventKind, at time: Int64, subject: Int32, life: Int32 = 0, payload: Int32 = 0) {
    let event = Event(time: time, order: nextOrder, subject: subject, life: life, payload: payload, kind: kind)
    nextOrder += 1
    heap.append(event)
    heap.withUnsafeMutableBufferPointer { heap in
      var child = heap.count - 1
      while child > 0 {
        let parent = (child - 1) >> 2
        guard event.precedes(heap[parent]) else { break }
        heap[child] = heap[parent]
        child = parent
      }
      heap[child] = event
    }
  }

  mutating func popFirst() -> Event? {
    guard let first = heap.first, let last = heap.popLast() else { return nil }
    guard !heap.isEmpty else { return first }
    heap.withUnsafeMutableBufferPointer { heap in
      var parent = 0
      while true {
        let firstChild = parent << 2 + 1
        guard firstChild < heap.count else { break }
        var least = firstChild
        for child in firstChild + 1..<max(firstChild + 1, min(firstChild + 4, heap.count))
        where heap[child].precedes(heap[least]) { least = child }
        guard heap[least].precedes(last) else { break }
        heap[parent] = heap[least]
        parent = least
      }
      heap[parent] = last
    }
    return first
  }
}

/// Payloads of events, addressed by index; free indices are reused.
struct Pool<Value> {
  private var values: ContiguousArray<Value?> = []
  private var free: ContiguousArray<Int32> = []

  mutating func put(_ value: Value) -> Int32 {
    if let index = free.popLast() {
      values[Int(index)] = value
      return index
    }
    values.append(value)
    return Int32(values.count - 1)
  }

  mutating func take(_ index: Int32) -> Value {
    guard let value = values[Int(index)] else { preconditionFailure("an event's value was taken before") }
    values[Int(index)] = nil
    free.append(index)
    return value
  }
}
