import Market
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// Lists, reads and writes the files on a rented machine. Files travel in pieces, so that none has to fit into memory.
struct MachineFiles: Sendable {
  static let pieceBytes: Int = 16 << 20
  private static let mostEntries: Int = 1000
  private static let maximumPathBytes: Int = 2000

  private let shell: MachineShell
  /// As the shell takes it.
  private let path: String

  /// - Parameter path: relative to `/workspace`.
  init(at path: String, _ shell: MachineShell) throws {
    guard path.utf8.count <= Self.maximumPathBytes, !path.utf8.contains(0), !path.hasPrefix("/") else {
      throw Problem.badRequest(
        "path is \"\(path.excerpt)\"; allowed: up to \(Self.maximumPathBytes) bytes, relative to /workspace")
    }
    self.shell = shell
    self.path = "./\(path)".shellWord
  }

  /// The newest first.
  func entries() async throws -> [MachineFileDocument] {
    let lines = try await shell.lines(
      ofScript: """
        cd \(path) 2> /dev/null || { echo "there is no such folder" >&2; exit 1; }
        find . -mindepth 1 -maxdepth 1 ! -name '.p2pnode-*' -exec stat -L -c '%Y %s %A %n' {} + 2> /dev/null |
          sort -rn | head -n \(Self.mostEntries)
        """)
    return lines.prefix(Self.mostEntries).compactMap { line in
      guard let entry = line.wholeMatch(of: /([0-9]{1,12}) ([0-9]{1,15}) ([d-])\S* \.\/([^\/]+)/) else { return nil }
      return MachineFileDocument(
        name: String(entry.4), bytes: entry.3 == "d" ? nil : Int64(entry.2),
        modifiedMs: Timestamp(seconds: Int64(entry.1) ?? 0))
    }
  }

  /// A file's size, and a text that changes with the file.
  func version() async throws -> (bytes: Int, stamp: String) {
    let script = "[ -f \(path) ] && \(printStamp) || { echo 'there is no such file' >&2; exit 1; }"
    guard let stamp = try await shell.lines(ofScript: script).last, let bytes = Int(stamp.prefix { $0 != " " }),
      bytes >= 0, stamp.count < 100
    else { throw LeaseRefusal.notNow("the machine does not tell the file's size") }
    return (bytes, String(stamp))
  }

  private var printStamp: String { "stat -L -c '%s %y' \(path)" }

  /// - Throws: if the file has changed, since its pieces would then come from two versions.
  func read(_ range: Range<Int>, stamp: String) async throws -> [UInt8] {
    let copy = "tail -c +\(range.lowerBound + 1) \(path) | head -c \(range.count)"
    let piece = try await shell.output(of: "\(copy); [ \"$(\(printStamp))\" = \(stamp.shellWord) ]")
    guard piece.count == range.count else { throw LeaseRefusal.notNow("the file has changed") }
    return piece
  }

  /// A piece can be repeated. The file replaces its namesake only when it is whole.
  func write(_ piece: [UInt8], at offset: Int, ofBytes total: Int) async throws {
    let key: Digest = Blake2b.hash(Array(path.utf8))
    let part = "\(DownloadRecords.folder)/upload-\(key.short(32))"
    let end = offset + piece.count
    let install = "mkdir -p \"$(dirname \(path))\" && mv -f \(part) \(path)"
    let command = """
      fail() { echo "$1" >&2; exit 1; }
      size() { stat -c %s \(part); }
      [ ! -d \(path) ] || fail "a folder has that name"
      mkdir -p \(DownloadRecords.folder) && touch \(part) || fail "the disk cannot be written"
      [ "$(size)" -ge \(offset) ] || fail "the machine lacks the earlier pieces; upload the file again"
      truncate -s \(offset) \(part) && cat >> \(part) || { rm -f \(part); fail "the disk is full"; }
      [ "$(size)" = \(end) ] || fail "the piece was cut off"
      \(end == total ? install : "")
      """
    _ = try await shell.output(of: command, input: piece)
  }
}
