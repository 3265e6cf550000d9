import Files
import Foundation
import Market
import NodeCrypto
import NodeFiles
import Testing

@Suite("A folder of daily backups")
struct BackupFolderTests {
  @Test("it keeps a node's last seven, and removes none before the new one is there")
  func pruning() throws {
    let folder = BackupFolder(path: NSTemporaryDirectory() + "backups-\(UUID())")
    try Folder.create(folder.path)
    defer { try? FileManager.default.removeItem(atPath: folder.path) }
    let nodes = [1, 2].map { Identity(seed: [UInt8](repeating: $0, count: 32)).nodeID }
    let dates = (0..<9).map { CalendarDate(of: Timestamp(milliseconds: $0 * 86_400_000)) }
    let own = dates.map { folder.archivePath(of: nodes[0], on: $0) }
    let others = [folder.archivePath(of: nodes[1], on: dates[0]), own[0] + ".gpg"]
    for path in own.dropLast() + others + [own[8] + ".unfinished"] { try WholeFile.replace(path, with: "") }
    func present() throws -> Set<String> { Set(try Folder.names(in: folder.path).map { "\(folder.path)/\($0)" }) }

    try folder.prune(for: nodes[0], sparing: own[8])
    #expect(try present() == Set(own.dropLast() + others))
    try WholeFile.replace(own[8], with: "")
    try folder.prune(for: nodes[0], sparing: own[8])
    #expect(try present() == Set(own.suffix(7) + others))
  }
}
