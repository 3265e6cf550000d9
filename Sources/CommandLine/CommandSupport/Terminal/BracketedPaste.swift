import Files
import Foundation

/// The mode in which a terminal marks the start and the end of pasted text.
package enum BracketedPaste {
  package static let start: String = "\u{1B}[200~"
  package static let end: String = "\u{1B}[201~"

  /// It has to be off whenever another program reads from the terminal.
  package static func set(isOn: Bool) {
    guard Terminal.takesEscapeCodes else { return }
    _ = WholeFile.write("\u{1B}[?2004\(isOn ? "h" : "l")".utf8, to: STDOUT_FILENO)
  }
}
