import Market
import NodeAPI
import NodeFiles

/// Which of a job's changed outputs fit into its token's room: the smallest first. A file that is replaced or deleted
/// makes room, although both copies exist until the transfer ends.
struct FetchPlan: Equatable {
  /// The lines that ``init(dryRun:room:presentBytes:)`` reads.
  static let rsyncOptions: [String] = ["--dry-run", "--8-bit-output", "--out-format=%i %l %n"]
  /// What a file system takes beyond a file's size, at most.
  private static let blockBytes: Int64 = 4096

  /// Larger files stay on the machine; nil if all fit.
  private(set) var maximumFileBytes: Int64?
  /// The size up to which one file still fits, if it grows before its transfer.
  private(set) var largestGrownFileBytes: Int64?
  /// By how much the limit may be exceeded during the transfer.
  private(set) var overlapBytes: Int64 = 0
  /// Why some files stay; nil if none does.
  private(set) var shortage: String?

  /// - Parameter presentBytes: the size of the copy that is here, or 0.
  init(dryRun: String, room: TeamRoom, presentBytes: (String) -> Int64) {
    var changes: [(name: String, bytes: Int64, formerBytes: Int64)] = []
    var freeBytes = room.freeBytes
    for line in dryRun.split(separator: "\n") {
      guard let match = line.wholeMatch(of: /(>f|\*deleting)\S* +([0-9]{1,18}) (.+)/), let bytes = Int64(match.2) else {
        continue
      }
      let formerBytes = presentBytes(String(match.3))
      overlapBytes = min(overlapBytes + formerBytes, room.limitBytes)
      if match.1 == ">f" { changes.append((String(match.3), bytes, formerBytes)) } else { freeBytes += formerBytes }
    }

    changes.sort { $0.bytes < $1.bytes }
    for change in changes {
      let growth = change.bytes - change.formerBytes + (change.formerBytes == 0 ? Self.blockBytes : 0)
      guard growth <= max(0, freeBytes) else {
        // For rsync, a maximum of 0 means none.
        maximumFileBytes = max(1, change.bytes - 1)
        let staying = changes.filter { $0.bytes >= change.bytes }
        let largest = "\(TerminalText.clean(staying[staying.count - 1].name).excerpt)"
        let size = ByteText.format(staying[staying.count - 1].bytes)
        let others = staying.count > 1 ? " and \(counted(staying.count - 1, "other file"))" : ""
        shortage = "there is no room for \(largest) (\(size))\(others). \(room.advice)"
        return
      }
      freeBytes -= growth
    }
    largestGrownFileBytes = max(1, (changes.last?.bytes ?? 0) + max(0, freeBytes))
  }
}
