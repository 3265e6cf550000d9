import Files
import Foundation
import Jobs
import NodeAPI

/// The path of an output within its job's results. Linux allows any bytes in it.
package struct ResultName: Hashable, Sendable {
  fileprivate let bytes: [UInt8]

  package init(_ text: String) { bytes = Array(text.utf8) }

  fileprivate init(bytes: [UInt8]) { self.bytes = bytes }

  package init?(id: String) {
    let standard = id.replacing("-", with: "+").replacing("_", with: "/")
    guard let data = Data(base64Encoded: standard + String(repeating: "=", count: (4 - standard.count % 4) % 4)) else {
      return nil
    }
    bytes = Array(data)
  }

  /// The names that a text can stand for: itself, or else one that is not UTF-8.
  package static func candidates(for text: String) -> [ResultName] {
    var decoded: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      let escaped = byte == UInt8(ascii: "%") ? UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) : nil
      if let escaped, escaped >= 0x80 {
        decoded.append(escaped)
        rest = rest.dropFirst(2)
      } else {
        decoded.append(byte)
      }
    }
    return [ResultName(text), ResultName(bytes: decoded)].filter { $0.text.utf8.elementsEqual(text.utf8) }
  }

  fileprivate var id: String {
    Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
  }

  fileprivate var text: String {
    String(validating: bytes, as: UTF8.self)
      ?? bytes.map { $0 < 0x80 ? String(Unicode.Scalar($0)) : String(format: "%%%02X", $0) }.joined()
  }
}

/// The outputs that a job has fetched.
extension Job {
  /// rsync keeps files in folders of this name until all have arrived.
  package static let unfinishedFolder: String = ".~tmp~"
  private static let slash: UInt8 = UInt8(ascii: "/")
  private static let forbiddenParts: Set<[UInt8]> = Set(["", ".", "..", unfinishedFolder].map { Array($0.utf8) })

  /// By name.
  package func resultFiles() throws -> [ResultFileDocument] {
    guard access(results, F_OK) == 0 else { return [] }
    var found: [(name: [UInt8], document: ResultFileDocument)] = []
    var folders: [[UInt8]] = [[]]
    while let folder = folders.popLast() {
      for entry in try entries(in: folder) where !Self.forbiddenParts.contains(entry) {
        let name = folder + entry
        guard let status = status(of: name) else { continue }
        if status.st_mode & S_IFMT == S_IFDIR { folders.append(name + [Self.slash]) }
        if let document = Self.document(ResultName(bytes: name), status) { found.append((name, document)) }
      }
    }
    return found.sorted { $0.name.lexicographicallyPrecedes($1.name) }.map(\.document)
  }

  /// Nil unless the name leads to a plain file within the results, without any link on the way.
  package func openResult(_ name: ResultName) -> (document: ResultFileDocument, file: FileHandle)? {
    let parts = name.bytes.split(separator: Self.slash, omittingEmptySubsequences: false).map(Array.init)
    guard !name.bytes.contains(0), Self.forbiddenParts.isDisjoint(with: parts) else { return nil }
    var folder: [UInt8] = []
    for part in parts.dropLast() {
      guard let status = status(of: folder + part), status.st_mode & S_IFMT == S_IFDIR else { return nil }
      folder += part + [Self.slash]
    }
    let descriptor = Glibc.open(path(of: name.bytes), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    var status = stat()
    guard fstat(descriptor, &status) == 0, let document = Self.document(name, status) else { return nil }
    return (document, file)
  }

  private static func document(_ name: ResultName, _ status: stat) -> ResultFileDocument? {
    guard status.st_mode & S_IFMT == S_IFREG else { return nil }
    // The provider chooses the time.
    let modifiedMs = Int128(status.st_mtim.tv_sec) * 1000 + Int128(status.st_mtim.tv_nsec / 1_000_000)
    var document = ResultFileDocument(
      name: name.text, bytes: Int64(status.st_size), modifiedMs: Int64(clamping: modifiedMs))
    document.id = name.id
    return document
  }

  private func path(of name: [UInt8]) -> [CChar] {
    (Array(results.utf8) + [Self.slash] + name + [0]).map { CChar(truncatingIfNeeded: $0) }
  }

  private func status(of name: [UInt8]) -> stat? {
    var status = stat()
    return lstat(path(of: name), &status) == 0 ? status : nil
  }

  private func entries(in folder: [UInt8]) throws(FileError) -> [[UInt8]] {
    guard let stream = opendir(path(of: folder)) else {
      let failure = errno
      // A fetch may have deleted it since it was listed.
      guard failure != ENOENT else { return [] }
      throw .unreadable(path: "\(results)/\(ResultName(bytes: folder).text)", errno: failure)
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
