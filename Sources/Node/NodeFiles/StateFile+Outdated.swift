import Files

/// How a runner that cannot write its state keeps others from showing the old one as true.
extension StateFile {
  /// An empty file still fits on a full disk.
  private var marker: String { path + ".outdated" }

  /// Whether the last ``publish(_:)`` has failed.
  package var isOutdated: Bool { FileVersion(of: marker) != nil }

  /// Saves the document, or else marks the file as outdated.
  package func publish(_ document: Document) throws {
    do { try save(document) } catch {
      if !isOutdated { try WholeFile.replace(marker, with: "") }
      throw error
    }
    try WholeFile.remove(marker)
  }
}
