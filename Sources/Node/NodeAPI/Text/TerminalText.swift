import Market

/// Makes text from elsewhere safe for a terminal, and counts the columns that it takes there.
public enum TerminalText {
  /// `text` with each character that could move the cursor, colour the screen or reverse the writing replaced by
  /// U+FFFD. Everything that a peer wrote passes here before it is printed.
  public static func clean(_ text: String) -> String {
    guard text.unicodeScalars.contains(where: \.isUnprintable) else { return text }
    return String(String.UnicodeScalarView(text.unicodeScalars.map { $0.isUnprintable ? "\u{FFFD}" : $0 }))
  }

  /// `text` for one cell of a table, where it must not pass for the neighbouring columns. Beyond what ``clean(_:)`` does,
  /// each run of blanks becomes one space, since two separate columns. Characters are replaced by U+FFFD if they are
  /// invisible, draw lines, have no agreed width, or make a terminal reorder the row.
  public static func field(_ text: String) -> String {
    var scalars = String.UnicodeScalarView()
    var isAfterBlank = true
    for scalar in text.unicodeScalars {
      if isBlank(scalar) {
        if !isAfterBlank { scalars.append(" ") }
        isAfterBlank = true
        continue
      }
      // A mark on a space would keep that space apart from the next one.
      let isLooseMark = isAfterBlank && !scalar.isASCII && scalar.properties.isGraphemeExtend
      scalars.append(isLooseMark || isMisleading(scalar) ? "\u{FFFD}" : scalar)
      isAfterBlank = false
    }
    if scalars.last == " " { scalars.removeLast() }
    return String(String(scalars).map { $0.unicodeScalars.count > maximumScalars ? "\u{FFFD}" : $0 })
  }

  /// The most scalars in one character. More are stacked marks, which reach into the rows above and below.
  private static let maximumScalars = 8

  private static func isBlank(_ scalar: Unicode.Scalar) -> Bool {
    let emptyBraille: Unicode.Scalar = "\u{2800}"
    return scalar == emptyBraille || scalar.properties.generalCategory == .spaceSeparator
  }

  private static func isMisleading(_ scalar: Unicode.Scalar) -> Bool {
    if scalar.isUnprintable || scalar.properties.isDefaultIgnorableCodePoint { return true }
    if [.privateUse, .unassigned].contains(scalar.properties.generalCategory) { return true }
    return switch scalar.value {
    // Box drawing and block elements.
    case 0x2500...0x259F: true
    // The blocks of right-to-left scripts, next to which a terminal may swap the numbers of other columns.
    case 0x0590...0x08FF, 0xFB1D...0xFDFF, 0xFE70...0xFEFF, 0x10800...0x10FFF, 0x1E800...0x1EFFF: true
    default: false
    }
  }

  /// The columns that `text`, which holds no control characters, takes on a terminal. Terminals count by scalar.
  public static func width(_ text: String) -> Int {
    text.unicodeScalars.reduce(0) { $0 + width($1) }
  }

  private static func width(_ scalar: Unicode.Scalar) -> Int {
    if scalar.isASCII { return 1 }
    if [.nonspacingMark, .enclosingMark].contains(scalar.properties.generalCategory) { return 0 }
    return switch scalar.value {
    // The vowels and final consonants of a Hangul syllable.
    case 0x1160...0x11FF: 0
    // The halves of a flag.
    case 0x1F1E6...0x1F1FF: 1
    default: scalar.properties.isEmojiPresentation || isWide(scalar.value) ? 2 : 1
    }
  }

  /// The blocks whose characters are wide or full-width in Unicode Standard Annex 11.
  private static func isWide(_ value: UInt32) -> Bool {
    switch value {
    case ..<0x1100: false
    case 0x1100...0x115F, 0x2E80...0x303E, 0x3041...0x4DBF, 0x4E00...0xA4CF, 0x2329...0x232A, 0xA960...0xA97F,
      0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE10...0xFE19,
      0xFE30...0xFE6F, 0xFF00...0xFF60, 0xFFE0...0xFFE6, 0x16FE0...0x1B2FF, 0x1F200...0x1F2FF,
      0x20000...0x3FFFD:
      true
    default: false
    }
  }
}
