import Files
import Foundation
import Market
import WorkerProtocol

/// Who has had this machine when. An abuse complaint can arrive long after all else of a lease is wiped.
public struct LeaseHistory: Sendable {
  /// A time in which a lease had a container.
  public struct Stay: Equatable, Sendable {
    /// The lease's id.
    public let lease: WorkerLeaseID
    /// The renter's id; nil if the node was too old to name it.
    public var renter: String?
    /// When the worker began to start it, in milliseconds since 1970.
    public let startMs: Timestamp
    /// When its container was gone, or else when it is due to end.
    public var endMs: Timestamp
  }

  /// One line of the file.
  private enum Event: Codable {
    case holds(lease: WorkerLeaseID, renter: String?, timeMs: Timestamp, untilMs: Timestamp)
    case left(lease: WorkerLeaseID, timeMs: Timestamp)
  }

  private let path: String

  init(in storage: String) { path = storage + "/history.jsonl" }

  func noteHolding(_ lease: WorkerLease, nowMs: Timestamp) throws {
    try append(.holds(lease: lease.lease, renter: lease.renter, timeMs: nowMs, untilMs: lease.endMs))
  }

  func noteLeaving(_ lease: WorkerLeaseID, nowMs: Timestamp) throws { try append(.left(lease: lease, timeMs: nowMs)) }

  private func append(_ event: Event) throws {
    // With the line break first, a line that a crash has cut short does not spoil the next one.
    try WholeFile.append([UInt8(ascii: "\n")] + WorkerJSON.line(event).dropLast(), to: path)
  }

  /// All stays, the earliest first, and the number of lines that cannot be read.
  public func read() throws -> (stays: [Stay], damagedLines: Int) {
    let lines = (try WholeFile.readIfPresent(path) ?? []).split(separator: UInt8(ascii: "\n"))
    let events = lines.compactMap { try? WorkerJSON.decode(Event.self, from: $0) }
    var stays: [Stay] = []
    var openStays: [WorkerLeaseID: Int] = [:]
    for event in events {
      switch event {
      case .holds(let lease, let renter, let timeMs, let untilMs):
        if let index = openStays[lease] {
          stays[index].renter = renter
          stays[index].endMs = untilMs
        } else {
          openStays[lease] = stays.count
          stays.append(Stay(lease: lease, renter: renter, startMs: timeMs, endMs: untilMs))
        }
      case .left(let lease, let timeMs):
        if let index = openStays.removeValue(forKey: lease) { stays[index].endMs = timeMs }
      }
    }
    return (stays, lines.count - events.count)
  }
}
