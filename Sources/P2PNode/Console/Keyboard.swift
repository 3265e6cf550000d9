import CommandSupport
import Glibc

/// The bytes that are typed or pasted at the prompt. The later lines of a paste wait here and not in the terminal, where
/// a question or another program would take them for its own input.
struct Keyboard {
  /// Far more than the longest line. The rest of a longer paste is dropped whole, so that no line is cut.
  private static let maximumPasteBytes: Int = 1 << 20
  /// How long the rest of an escape sequence, and of a paste, may take to arrive.
  private static let sequenceMilliseconds: Int32 = 50
  private static let pasteMilliseconds: Int32 = 2000
  private static let pasteStart: [UInt8] = Array(BracketedPaste.start.utf8)
  private static let pasteEnd: [UInt8] = Array(BracketedPaste.end.utf8)

  private var waiting: ArraySlice<UInt8> = []

  mutating func next() -> UInt8? { waiting.popFirst() }

  /// Reads a key or a paste from a terminal that has input.
  ///
  /// - Returns: false at the end of the input.
  mutating func read() -> Bool {
    guard let first = Self.readByte() else { return false }
    var bytes = [first]
    while bytes != Self.pasteStart, Self.pasteStart.starts(with: bytes),
      Terminal.hasInput(withinMs: Self.sequenceMilliseconds),
      let byte = Self.readByte()
    {
      bytes.append(byte)
    }
    waiting += bytes == Self.pasteStart ? Self.readPaste() : bytes
    return true
  }

  /// Takes what has arrived together with the end of a line, as a paste does in a terminal that does not mark it.
  mutating func readAhead() {
    while waiting.count < Self.maximumPasteBytes, Terminal.hasInput(), read() {}
  }

  /// - Returns: whether anything was waiting.
  mutating func discard() -> Bool { !exchange(&waiting, with: []).isEmpty }

  /// Pasted text is never a command to the editor, so it loses its control characters.
  private static func readPaste() -> [UInt8] {
    var bytes: [UInt8] = []
    var isTooLong = false
    while !bytes.reversed().starts(with: pasteEnd.reversed()), Terminal.hasInput(withinMs: pasteMilliseconds),
      let byte = readByte()
    {
      bytes.append(byte)
      guard bytes.count > maximumPasteBytes else { continue }
      isTooLong = true
      bytes.removeFirst(bytes.count - pasteEnd.count)
    }
    guard !isTooLong else { return Array("# The paste was discarded, because it is longer than 1 MiB.\n".utf8) }
    let text = String(decoding: bytes, as: UTF8.self).replacing(BracketedPaste.end, with: "")
    let lines = text.replacing("\t", with: " ").split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    return Array(lines.map { $0.utf8.filter { $0 >= 0x20 && $0 != 0x7F } }.joined(separator: [0x0A]))
  }

  private static func readByte() -> UInt8? {
    var byte: UInt8 = 0
    while true {
      let count = Glibc.read(STDIN_FILENO, &byte, 1)
      if count >= 0 || errno != EINTR { return count == 1 ? byte : nil }
    }
  }
}
