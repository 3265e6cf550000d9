import Files
import Foundation

extension DataDirectory {
  private var pauseFile: String { resolve("paused") }

  /// Whether the node starts with its trading paused.
  package var isPaused: Bool { FileManager.default.fileExists(atPath: pauseFile) }

  package func setPaused(_ isPaused: Bool) throws {
    guard isPaused != self.isPaused else { return }
    if isPaused {
      try WholeFile.replace(pauseFile, with: "")
    } else {
      try FileManager.default.removeItem(atPath: pauseFile)
    }
  }
}
