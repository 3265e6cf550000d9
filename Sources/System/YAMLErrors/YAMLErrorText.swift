import Yams

/// Explains an error in a YAML file to the person who wrote the file.
public enum YAMLErrorText {
  /// An error can quote the file, whose lines have no limit.
  private static let maximumCharacters = 300

  /// One line that says where the error is and what is wrong there.
  public static func format(_ error: any Error) -> String {
    let words = explanation(of: error).split(whereSeparator: \.isWhitespace)
    return String(words.joined(separator: " ").prefix(maximumCharacters))
  }

  /// Names a likely cause of any error in pasted text: a character that looks like a space where YAML needs a real one.
  public static func hint(for yaml: String) -> String? {
    let lines = yaml.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    let index = lines.firstIndex { $0.contains(/(^|[:,-]) *[\u{A0}\u{2007}\u{202F}]/) }
    if let index { return "Line \(index + 1) has a non-breaking space; replace it with an ordinary one." }
    return lines.firstIndex { $0.first == "\t" }.map { "Line \($0 + 1) is indented with a tab; use spaces." }
  }

  private static func explanation(of error: any Error) -> String {
    switch error as? YamlError {
    case .scanner(let context, let problem, let mark, _), .parser(let context, let problem, let mark, _),
      .composer(let context, let problem, let mark, _):
      let origin = context.map { " (\($0.text) from line \($0.mark.line))" } ?? ""
      return "line \(mark.line), column \(mark.column): \(problem)\(origin)"
    case .duplicatedKeysInMapping(let keys, _):
      return "duplicated keys: \(keys.sorted().joined(separator: ", "))"
    case .reader(let problem, _, _, _):
      return problem
    default:
      return "\(error)"
    }
  }
}
