import Files
import Logging

/// Keeps a state file up to date for a feature that must continue when the disk is full.
final class StateSaver<Document: Codable & Equatable> {
  private let file: StateFile<Document>
  private let warning: Logger.Message
  private let logger: Logger
  private var hasFailed = false
  /// What the file holds; nil without a file.
  private(set) var saved: Document?

  /// Reads the file. `warning` is for a failed write.
  init(_ file: StateFile<Document>, warning: Logger.Message, logger: Logger) throws(FileError) {
    self.file = file
    self.warning = warning
    self.logger = logger
    saved = try file.load()
  }

  func save(_ document: Document) throws {
    guard document != saved else { return }
    try file.save(document)
    saved = document
    hasFailed = false
  }

  /// A failed write is repeated at the next call, and logged once.
  func saveOrWarn(_ document: Document) {
    do {
      try save(document)
    } catch {
      if !hasFailed { logger.warning(warning, metadata: ["why": "\(error)"]) }
      hasFailed = true
    }
  }
}
