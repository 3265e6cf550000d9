import Foundation
import Market

/// What loading does with a state file that is damaged, or that a later release wrote. Neither response overwrites it.
package enum DamageResponse: Sendable {
  /// Throws, and leaves the file in place. For budgets, and whatever else is unsafe to forget.
  case refuse(advice: String? = nil)
  /// Renames the file, warns, and continues as if there were none. For counters and caches.
  case setAside(warn: @Sendable (String) -> Void)
}

/// A JSON document that outlives a restart, with a field `version` next to its own fields.
///
/// A file without that field has version 1. A list or a map has no room for it, so its second version must be a struct.
package struct StateFile<Document: Codable>: Sendable {
  private struct Header: Codable {
    var version: Int?
  }

  private struct Contents: Encodable {
    let header: Header
    let document: Document

    func encode(to encoder: any Encoder) throws {
      try header.encode(to: encoder)
      try document.encode(to: encoder)
    }
  }

  package let path: String
  private let onDamage: DamageResponse
  private let version: Int
  private let keys: JSONEncoder.KeyEncodingStrategy

  /// Raise `version` only for a change that an older release would misread. New optional fields need none.
  package init(
    _ path: String, version: Int, keys: JSONEncoder.KeyEncodingStrategy = .convertToSnakeCase, onDamage: DamageResponse
  ) {
    self.path = path
    self.version = version
    self.keys = keys
    self.onDamage = onDamage
  }

  /// The document; nil when there is no file, or when it was set aside. A failed read is not damage, and always throws.
  package func load() throws(FileError) -> Document? { try load(parsing: { $0 }) }

  /// Like ``load()``, and converts the document. The file is damaged if `parse` returns nil.
  package func load<Value>(parsing parse: (Document) -> Value?) throws(FileError) -> Value? {
    guard let bytes = try WholeFile.readIfPresent(path) else { return nil }
    do throws(FileError) {
      guard let value = parse(try decode(Data(bytes))) else { throw damage("it contains an invalid value") }
      return value
    } catch {
      guard case .setAside(let warn) = onDamage else { throw error }
      let aside = "\(path).unreadable-\(Timestamp(Date()))"
      guard rename(path, aside) == 0 else { throw .unwritable(path: aside, errno: errno) }
      warn("\(error); it was moved to \(aside)")
      return nil
    }
  }

  /// Makes way for a rebuilt document without destroying a file that ``load()`` refuses.
  package func setAsideIfDamaged(warn: @escaping @Sendable (String) -> Void) throws(FileError) {
    _ = try StateFile(path, version: version, onDamage: .setAside(warn: warn)).load()
  }

  /// Replaces the file, and returns when it is on disk.
  package func save(_ document: Document) throws {
    let encoder = JSONEncoder()
    encoder.keyEncodingStrategy = keys
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let versioned = Contents(header: Header(version: version), document: document)
    let json = try document is any Collection ? encoder.encode(document) : encoder.encode(versioned)
    try WholeFile.replace(path, with: Array(json))
  }

  package func remove() throws(FileError) { try WholeFile.remove(path) }

  private func decode(_ json: Data) throws(FileError) -> Document {
    let decoder = JSONDecoder()
    // This leaves names in camel case as they are.
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    if let found = (try? decoder.decode(Header.self, from: json))?.version, found > version {
      throw .newer(path: path, version: found, supported: version)
    }
    do {
      return try decoder.decode(Document.self, from: json)
    } catch DecodingError.dataCorrupted(let context) where context.codingPath.isEmpty {
      throw damage("it is not a complete JSON document")
    } catch {
      throw damage("a field is missing or invalid")
    }
  }

  private func damage(_ why: String) -> FileError {
    guard case .refuse(let advice) = onDamage else { return .damaged(path: path, why: why, advice: nil) }
    return .damaged(path: path, why: why, advice: advice)
  }
}
