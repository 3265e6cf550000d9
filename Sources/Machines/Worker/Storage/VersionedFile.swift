import Foundation
import WorkerProtocol

/// A JSON file of the worker, with a field `version` next to the document's own fields. A file without that field was
/// written before there were versions, and loads too.
///
/// Raise ``currentVersion`` only for a change that an older worker would misread. New optional fields need none.
struct VersionedFile<Document: Codable>: Sendable {
  static var currentVersion: Int { 1 }

  let path: String
  /// The meters' file has always had its names in camel case.
  var keyEncoding = JSONEncoder.KeyEncodingStrategy.convertToSnakeCase

  private struct Header: Codable {
    var version: Int?
  }

  private struct Contents: Encodable {
    var document: Document

    func encode(to encoder: any Encoder) throws {
      try Header(version: VersionedFile.currentVersion).encode(to: encoder)
      try document.encode(to: encoder)
    }
  }

  /// The document; nil only when the file does not exist.
  func load() throws(StorageError) -> Document? {
    guard let bytes = try DurableFile.read(path) else { return nil }
    if let version = (try? WorkerJSON.decode(Header.self, from: bytes))?.version, version > Self.currentVersion {
      throw StorageError(
        "\(path) has format version \(version), but this worker only reads up to version \(Self.currentVersion)")
    }
    do { return try WorkerJSON.decode(Document.self, from: bytes) } catch { throw StorageError("\(path) is damaged") }
  }

  func save(_ document: Document) throws(StorageError) {
    let encoder = JSONEncoder()
    encoder.keyEncodingStrategy = keyEncoding
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let bytes: Data
    do { bytes = try encoder.encode(Contents(document: document)) } catch { throw StorageError("\(path): \(error)") }
    try DurableFile.replace(path, with: Array(bytes))
  }

  /// Like ``load()``, for a document that the worker can do without. An unreadable file is renamed, so that the next
  /// save does not destroy it.
  func loadOrSetAside(log: (String) -> Void) throws(StorageError) -> Document? {
    do {
      return try load()
    } catch {
      let aside = "\(path).unreadable-\(Int64(Date().timeIntervalSince1970))"
      guard rename(path, aside) == 0 else { throw error }
      log("\(error); it was moved to \(aside)")
      return nil
    }
  }

  func remove() throws(StorageError) { try DurableFile.remove(path) }
}
