import Files
import Foundation
import Jobs
import Market
import NodeAPI
import SystemPackage
import Workspaces

/// The outputs that a job has fetched, or the files that a workspace has saved.
package struct ResultFolder: Sendable {
  private static let slash: UInt8 = UInt8(ascii: "/")
  private static let forbiddenParts: Set<[UInt8]> = Set(
    ["", ".", "..", Transfer.unfinishedFolder].map { Array($0.utf8) })

  private let root: String

  package init(of job: Job) { root = job.results }

  package init(of workspace: WorkspaceFolder) { root = workspace.mirror.files }

  /// By name.
  package func files() throws -> [ResultFileDocument] {
    guard access(root, F_OK) == 0 else { return [] }
    var found: [(name: [UInt8], document: ResultFileDocument)] = []
    var folders: [[UInt8]] = [[]]
    while let folder = folders.popLast() {
      for entry in try entries(in: folder) where !Self.forbiddenParts.contains(entry) {
        let name = folder + entry
        guard let status = status(of: name) else { continue }
        if status.type == .directory { folders.append(name + [Self.slash]) }
        if let document = Self.document(ResultName(bytes: name), status) { found.append((name, document)) }
      }
    }
    return found.sorted { $0.name.lexicographicallyPrecedes($1.name) }.map(\.document)
  }

  /// Nil unless the name leads to a plain file within the results, without any link on the way.
  package func open(_ name: ResultName) -> (document: ResultFileDocument, file: FileHandle)? {
    let parts = name.bytes.split(separator: Self.slash, omittingEmptySubsequences: false).map(Array.init)
    guard !name.bytes.contains(0), Self.forbiddenParts.isDisjoint(with: parts) else { return nil }
    var folder: [UInt8] = []
    for part in parts.dropLast() {
      guard status(of: folder + part)?.type == .directory else { return nil }
      folder += part + [Self.slash]
    }
    let options: FileDescriptor.OpenOptions = [.noFollow, .nonBlocking, .closeOnExec]
    guard let descriptor = try? FileDescriptor.open(path(of: name.bytes), .readOnly, options: options) else {
      return nil
    }
    let file = FileHandle(fileDescriptor: descriptor.rawValue, closeOnDealloc: true)
    guard let status = try? descriptor.stat(), let document = Self.document(name, status) else { return nil }
    return (document, file)
  }

  private static func document(_ name: ResultName, _ status: Stat) -> ResultFileDocument? {
    guard status.type == .regular else { return nil }
    // The provider chooses the time.
    let modifiedMs = Timestamp(milliseconds: Int64(clamping: status.modifiedNanoseconds / 1_000_000))
    var document = ResultFileDocument(name: name.text, bytes: status.size, modifiedMs: modifiedMs)
    document.id = name.id
    return document
  }

  private func path(of name: [UInt8]) -> [CChar] {
    (Array(root.utf8) + [Self.slash] + name + [0]).map { CChar(truncatingIfNeeded: $0) }
  }

  private func status(of name: [UInt8]) -> Stat? { try? Stat(path(of: name), followTargetSymlink: false) }

  private func entries(in folder: [UInt8]) throws(FileError) -> [[UInt8]] {
    guard let stream = opendir(path(of: folder)) else {
      let failure = errno
      // A fetch may have deleted it since it was listed.
      guard failure != ENOENT else { return [] }
      throw .unreadable(path: "\(root)/\(ResultName(bytes: folder).text)", errno: failure)
    }
    defer { closedir(stream) }
    var names: [[UInt8]] = []
    while let entry = readdir(stream) {
      let start = UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
      names.append(
        Array(UnsafeRawBufferPointer(start: start, count: strlen(start.assumingMemoryBound(to: CChar.self)))))
    }
    return names
  }
}
