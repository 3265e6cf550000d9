import Files
import Foundation
import Market

/// The options with which systemd starts the worker, so that the owner's commands mean that worker.
public enum ServiceOptions {
  /// Where the services find their files.
  public static let standardFolder = "/etc/p2pnode"
  /// The same, unless `P2PNODE_WORKER_CONFIG` names another folder, for a second worker on the machine.
  public static let folder = ProcessInfo.processInfo.environment["P2PNODE_WORKER_CONFIG"] ?? standardFolder
  /// The file that the service reads.
  public static let path = folder + "/worker.env"

  private static let prefix = "P2PNODE_WORKER_OPTIONS="

  /// The options in the file; empty when it does not exist.
  public static func read(from path: String = path) throws -> [String] {
    guard let bytes = try WholeFile.readIfPresent(path) else { return [] }
    guard let options = options(in: String(decoding: bytes, as: UTF8.self)) else {
      throw StorageError("\(path) has an unclosed quote")
    }
    return options
  }

  /// Replaces the options in the file, and keeps its other lines.
  public static func write(_ options: [String], to path: String = path) throws {
    guard !options.joined().contains(where: \.isNewline) else {
      throw StorageError("the worker's options cannot contain a line break")
    }
    let former = String(decoding: try WholeFile.readIfPresent(path) ?? [], as: UTF8.self)
    let kept = lines(of: former).filter { !$0.hasPrefix(prefix) }
    // systemd removes one level of quoting when it reads the value, and another when it splits the value into words.
    let words = options.map { $0 == $0.shellWord ? $0 : quoted($0) }.joined(separator: " ")
    let text = (kept + [prefix + quoted(words), ""]).joined(separator: "\n")
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try WholeFile.replace(path, with: text, mode: 0o644)
  }

  private static func quoted(_ text: String) -> String {
    "\"" + text.replacing(/["\\]/) { "\\" + $0.output } + "\""
  }

  private static func lines(of text: String) -> [String] {
    let lines = text.replacing(/\\\r?\n/, with: "").split(whereSeparator: \.isNewline)
    return lines.map { $0.trimmingCharacters(in: .whitespaces) }
  }

  /// Reads `P2PNODE_WORKER_OPTIONS` as systemd does: once as a value, and again to split it into words.
  static func options(in text: String) -> [String]? {
    let assignment = lines(of: text).last { $0.hasPrefix(prefix) }
    guard let value = assignment?.dropFirst(prefix.count) else { return [] }
    let isQuoted = value.hasPrefix("\"") || value.hasPrefix("'")
    let unquoted = isQuoted ? words(in: value)?.joined(separator: " ") : String(value)
    return unquoted.flatMap(words)
  }

  /// Splits a text into words as a shell would; nil if a quote is never closed.
  public static func words(in text: some StringProtocol) -> [String]? {
    var words: [String] = []
    var word: String?
    var quote: Character?
    var isEscaped = false
    for character in text {
      if isEscaped {
        isEscaped = false
      } else if character == "\\", quote != "'" {
        isEscaped = true
        continue
      } else if character == quote {
        quote = nil
        continue
      } else if quote == nil, character == "\"" || character == "'" {
        quote = character
        word = word ?? ""
        continue
      } else if quote == nil, character.isWhitespace {
        if let finished = word.take() { words.append(finished) }
        continue
      }
      word = (word ?? "") + String(character)
    }
    return quote == nil ? words + [word].compactMap { $0 } : nil
  }
}
