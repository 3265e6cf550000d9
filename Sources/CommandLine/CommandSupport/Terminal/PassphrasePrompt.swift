import Files
import Foundation

/// Reads a passphrase from the process's terminal, even when standard input and output are redirected.
package enum PassphrasePrompt {
  private enum Key {
    static let interrupt: UInt8 = 0x03
    static let endOfText: UInt8 = 0x04
    static let backspace: UInt8 = 0x08
    static let lineFeed: UInt8 = 0x0A
    static let carriageReturn: UInt8 = 0x0D
    static let killLine: UInt8 = 0x15
    static let delete: UInt8 = 0x7F
  }

  /// The most bytes of a line that are kept; they are more than a passphrase may have, so a longer line is refused.
  private static let maximumBytes = 4096

  /// Shows `prompt` and reads a line without echoing it. Signals from keys are off meanwhile, so that ^C cannot leave
  /// the terminal without its echo.
  package static func read(_ prompt: String) throws(PassphraseError) -> [UInt8] {
    let terminal = open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC)
    guard terminal >= 0 else { throw .noTerminal }
    defer { close(terminal) }
    var saved = termios()
    guard tcgetattr(terminal, &saved) == 0 else { throw .noTerminal }
    // A job in the background would be stopped without a word.
    guard tcgetpgrp(terminal) == getpgrp() else { throw .background }
    var silent = saved
    silent.c_lflag &= ~tcflag_t(ECHO | ECHONL | ICANON | ISIG | IEXTEN)
    guard tcsetattr(terminal, TCSAFLUSH, &silent) == 0 else { throw .noTerminal }
    defer {
      tcsetattr(terminal, TCSAFLUSH, &saved)
      show("\n", on: terminal)
    }
    show(prompt, on: terminal)

    // Reserved in advance, because a growing array would leave copies of the secret in memory.
    var line: [UInt8] = []
    line.reserveCapacity(maximumBytes)
    while true {
      var byte: UInt8 = 0
      let count = Glibc.read(terminal, &byte, 1)
      if count < 0, errno == EINTR { continue }
      guard count == 1 else { throw .cancelled }
      switch byte {
      case Key.interrupt: throw .cancelled
      case Key.endOfText where line.isEmpty: throw .cancelled
      case Key.endOfText, Key.lineFeed, Key.carriageReturn: return line
      case Key.killLine: line.removeAll(keepingCapacity: true)
      case Key.backspace, Key.delete: removeLastCharacter(&line)
      default: if line.count < maximumBytes { line.append(byte) }
      }
    }
  }

  private static func removeLastCharacter(_ line: inout [UInt8]) {
    // In UTF-8, bytes 10xxxxxx continue a character.
    while let last = line.popLast(), last & 0xC0 == 0x80 {}
  }

  private static func show(_ text: String, on terminal: Int32) {
    _ = WholeFile.write(text.utf8, to: terminal)
  }
}
