import Dispatch
import Gossip
import Metrics
import Store
import Synchronization
import Transport
import Wire

/// Answers peers' requests for history from the store, piece by piece and as fast as each peer reads, so that a node
/// keeps trading while it serves many newcomers.
final class FeedServer: Sendable {
  private struct Job: Sendable {
    let connection: Connection
    let request: UInt64
    var ranges: [FeedRange]
  }

  /// The most requests of one peer that wait; an honest peer sends one at a time.
  private static let maximumJobs = 4
  /// The most bytes that one step reads and sends.
  private static let stepBytes = 256 << 10
  /// The most bytes of entries in one message.
  private static let messageBytes = 60_000

  private let writer: StoreWriter
  private let refusals: Counter
  /// A separate queue, so that reading history does not delay commits; SQLite allows both at once.
  private let queue = DispatchQueue(label: "p2pnode.history")
  private let jobs = Mutex<[ConnectionID: [Job]]>([:])

  /// - Parameter refusals: counts requests that are answered without entries.
  init(writer: StoreWriter, refusals: Counter) {
    self.writer = writer
    self.refusals = refusals
  }

  /// The number of requests that wait or are being answered.
  var waitingCount: Int { jobs.withLock { $0.values.reduce(0) { $0 + $1.count } } }

  /// Answers a request. A peer with too many at once gets an answer without entries.
  func serve(_ connection: Connection, id: ConnectionID, request: UInt64, ranges: [FeedRange]) {
    let requestCount = jobs.withLock { jobs in
      guard jobs[id, default: []].count < Self.maximumJobs else { return Self.maximumJobs + 1 }
      jobs[id, default: []].append(Job(connection: connection, request: request, ranges: ranges))
      return jobs[id]?.count ?? 1
    }
    if requestCount > Self.maximumJobs {
      refusals.increment()
      let empty = OutgoingMessage.fetchAnswer(id: request, entries: [], done: true)
      connection.send(empty, priority: .answer)
    } else if requestCount == 1 {
      begin(id)
    }
  }

  /// Entries are queued for the disk before they are announced, so they are stored after these commits.
  private func begin(_ id: ConnectionID) { writer.afterCommits { _ in self.step(id) } }

  /// Continues after a connection was full.
  func writable(_ id: ConnectionID) { step(id) }

  /// Forgets a connection's requests.
  func disconnected(_ id: ConnectionID) { jobs.withLock { $0[id] = nil } }

  private func step(_ id: ConnectionID) {
    queue.async {
      guard var job = self.jobs.withLock({ $0[id]?.first }) else { return }
      let progress = self.send(&job, from: self.writer.store)
      let hasMore = self.jobs.withLock { jobs -> Bool in
        guard jobs[id]?.isEmpty == false else { return false }
        if progress == .done { jobs[id]?.removeFirst() } else { jobs[id]?[0] = job }
        return jobs[id]?.isEmpty == false
      }
      guard hasMore else { return }
      switch progress {
      // `writable` is called when there is room again.
      case .full: break
      case .more: self.step(id)
      case .done: self.begin(id)
      }
    }
  }

  private enum Progress { case full, more, done }

  private func send(_ job: inout Job, from store: EntryStore) -> Progress {
    var budget = Self.stepBytes
    while !job.ranges.isEmpty, budget > 0 {
      var rest = job.ranges[...]
      let entries = Self.takeMessage(of: &rest, from: store)
      guard !entries.isEmpty else {
        job.ranges = []
        break
      }
      let message = OutgoingMessage.fetchAnswer(
        id: job.request, entries: entries.map { ($0.bytes, $0.signature) }, done: false)
      guard job.connection.send(message, priority: .bulk) != .full else { return .full }
      budget -= message.count
      job.ranges = Array(rest)
    }
    guard job.ranges.isEmpty else { return .more }
    let message = OutgoingMessage.fetchAnswer(id: job.request, entries: [], done: true)
    return job.connection.send(message, priority: .bulk) == .full ? .full : .done
  }

  /// The next entries for one message, from as many ranges as fit; empty at the end.
  private static func takeMessage(of ranges: inout ArraySlice<FeedRange>, from store: EntryStore) -> [StoredEntry] {
    var message: [StoredEntry] = []
    var room = messageBytes
    while let range = ranges.first, room > 0 {
      // A damaged store gives what it can; the peer fetches the rest elsewhere.
      let entries =
        (try? store.entries(of: range.author, from: range.from, through: range.through, maximumBytes: room)) ?? []
      for entry in entries {
        let size = entry.bytes.count + entry.signature.count + 16
        guard size <= room || message.isEmpty else { return message }
        message.append(entry)
        room -= size
        ranges[ranges.startIndex] = FeedRange(author: range.author, from: entry.sequence + 1, through: range.through)
      }
      if entries.isEmpty || entries.last?.sequence == range.through { ranges.removeFirst() }
    }
    return message
  }
}
