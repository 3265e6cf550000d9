import HeapModule
import Market

/// At most one deadline for each key, from which the earliest is found without looking at the others.
public struct Schedule<Key: Hashable & Comparable & Sendable>: Sendable {
  private struct Item: Comparable, Sendable {
    let time: Timestamp
    let key: Key

    static func < (left: Item, right: Item) -> Bool {
      left.time == right.time ? left.key < right.key : left.time < right.time
    }
  }

  private var deadlines: [Key: Timestamp] = [:]
  /// Also holds deadlines that were replaced. They are dropped when they reach the top.
  private var heap = Heap<Item>()

  /// A schedule without deadlines.
  public init() {}

  /// The earliest deadline.
  public var next: Timestamp? { heap.min?.time }

  /// Sets a key's deadline, or removes it with nil.
  ///
  /// - Complexity: O(log n) amortized.
  public mutating func set(_ key: Key, to time: Timestamp?) {
    guard deadlines[key] != time else { return }
    deadlines[key] = time
    if let time { heap.insert(Item(time: time, key: key)) }
    if heap.count > 2 * deadlines.count + 16 {
      heap = Heap(deadlines.map { Item(time: $0.value, key: $0.key) })
    }
    while let top = heap.min, deadlines[top.key] != top.time { heap.removeMin() }
  }

  /// Removes the deadlines up to `now`, and returns their keys, the earliest first.
  public mutating func takeDue(now: Timestamp) -> [Key] {
    var due: [Key] = []
    while let top = heap.min, top.time <= now {
      due.append(top.key)
      set(top.key, to: nil)
    }
    return due
  }
}
