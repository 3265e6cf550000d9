import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import PlayedMembers

/// `p2pnode rent --yes` for one GPU and one hour.
struct RentRun: Sendable {
  /// A lease that starts later than this is a booking.
  private static let latestStartMs: TimeSpan = 3 * Milliseconds.minute

  private let words: [String]
  private let client: NodeClient

  init(on renter: Subject, in laboratory: Laboratory) {
    client = renter.client
    let command = [laboratory.binary, "rent", Laboratory.classes[0], "--for", "1h", "--yes", "--detach"]
    words = ["HOME=\(renter.directory)"] + laboratory.launcher + command + ["--data", renter.directory]
  }

  /// - Returns: the lease's name; nil if the command has failed.
  func buy() async -> String? {
    do {
      return try await ChildProcess.run(words, within: .seconds(600)).split(separator: "\n").last.map(String.init)
    } catch {
      FileHandle.standardError.write(Data("a purchase has failed: \("\(error)".suffix(300))\n".utf8))
      return nil
    }
  }

  /// Whether a lease is for now, and passes its ready check.
  func becomesReady(_ name: String?) async throws -> Bool {
    guard let name else { return false }
    return try await client.wait(on: [.leases]) { () -> Bool? in
      let lease = try await client.call(API.lease, name)
      if lease.state == .ready { return true }
      return abs(lease.startMs - Timestamp.present) > Self.latestStartMs ? false : nil
    }
  }
}
