import Dispatch
import Files
import Foundation
import Market
import NodeCrypto
import NodeFiles
import WorkerProtocol

/// What the start commands of rented leases have written: files in the data directory, of which the ends are kept.
final class LeaseLogs: Sendable {
  /// How much of a log is kept at least.
  static let keptBytes = 1 << 20

  private let directory: String
  private let queue = DispatchQueue(label: "p2pnode.leases.logs")

  init(_ directory: DataDirectory) { self.directory = directory.leaseLogs }

  /// A stream begins, which repeats all that this start of the container has written. What earlier starts wrote stays.
  func begin(_ trade: TradeID, start: UInt32) {
    queue.async {
      let (path, name) = (self.path(of: trade), Array("\(start)".utf8))
      let isNew = Self.tail(of: path + ".start", limit: 16) != name
      if isNew, case let former = Self.tail(of: path, limit: Self.keptBytes), !former.isEmpty {
        let separator = (former.last == UInt8(ascii: "\n") ? "" : "\n") + StartCommand.newContainerMark + "\n"
        self.write(Data(former + separator.utf8), to: path + ".earlier")
      }
      unlink(path)
      if isNew { try? WholeFile.replace(path + ".start", with: "\(start)") }
    }
  }

  /// Adds bytes to a log.
  ///
  /// - Parameter done: called when the bytes are written, or lost because the disk does not take them.
  func append(_ bytes: Data, to trade: TradeID, done: @escaping @Sendable () -> Void) {
    queue.async {
      self.write(bytes, to: self.path(of: trade))
      done()
    }
  }

  /// The last bytes of a log, at most `limit`; empty when there is none.
  func tail(of trade: TradeID, limit: Int) async -> [UInt8] {
    await withCheckedContinuation { continuation in
      queue.async {
        let last = Self.tail(of: self.path(of: trade), limit: limit)
        continuation.resume(
          returning: Self.tail(of: self.path(of: trade) + ".earlier", limit: limit - last.count) + last)
      }
    }
  }

  /// Deletes the logs of all other leases that have not grown for `milliseconds`: nobody can ask for them any more.
  func forget(olderThan milliseconds: TimeSpan, except trades: [TradeID]) {
    queue.async {
      let (files, kept) = (FileManager.default, Set(trades.map(\.hex)))
      let oldest = Date(timeIntervalSinceNow: -Double(milliseconds) / 1000)
      for name in (try? files.contentsOfDirectory(atPath: self.directory)) ?? [] {
        let path = self.directory + "/" + name
        guard !kept.contains(String(name.prefix { $0 != "." })),
          let changed = (try? files.attributesOfItem(atPath: path))?[.modificationDate] as? Date, changed < oldest
        else { continue }
        try? files.removeItem(atPath: path)
      }
    }
  }

  private func path(of trade: TradeID) -> String { "\(directory)/\(trade.hex).log" }

  private func write(_ bytes: Data, to path: String) {
    mkdir(directory, 0o700)
    guard let length = try? WholeFile.append(bytes, to: path), length > 2 * Self.keptBytes else { return }
    let kept = String(decoding: Self.tail(of: path, limit: Self.keptBytes), as: UTF8.self)
    try? WholeFile.replace(path, with: kept)
  }

  private static func tail(of path: String, limit: Int) -> [UInt8] {
    guard let file = FileHandle(forReadingAtPath: path), let length = try? file.seekToEnd() else { return [] }
    defer { try? file.close() }
    guard (try? file.seek(toOffset: length - min(length, UInt64(limit)))) != nil else { return [] }
    return Array((try? file.read(upToCount: limit)) ?? Data())
  }
}
