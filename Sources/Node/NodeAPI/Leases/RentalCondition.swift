import Market

/// Something to know about a rental, in the node's words.
public struct RentalCondition: Codable, Hashable, Sendable {
  /// What a condition is about. A rental has at most one of each kind.
  public enum Kind: String, OpenEnum {
    case ended, waiting, ending, interruptible, interrupted, idle, paused, unsigned, silent, path, offline, download
    case image, reported, files
    case endsSoon = "ends_soon"
    case byHand = "by_hand"
    case diskFull = "disk_full"
    case outOfMemory = "out_of_memory"
    case filesLost = "files_lost"
    case extensionFailed = "extension_failed"
    case startsEmpty = "starts_empty"
    case unknown
  }

  /// How much attention a condition needs.
  public enum Severity: String, OpenEnum {
    /// Something has gone wrong.
    case problem
    /// Work or money may be lost unless the user acts.
    case warning
    case info, unknown
  }

  /// What it is about. A rental has at most one of each kind, and later versions may add kinds.
  public var kind: Kind
  /// `problem`: something has gone wrong. `warning`: work or money may be lost unless the user acts.
  public var severity: Severity
  /// Whole sentences, which may quote the other party. With `time_ms`, they contain that moment as
  /// `2026-11-24T14:00:00.000Z`, which you can replace with local time.
  public var text: String
  /// The moment in the text.
  public var timeMs: Timestamp?
  /// A sentence with the command that helps.
  public var advice: String?

  /// A condition without a moment.
  public init(_ kind: Kind, _ severity: Severity, _ text: String, advice: String? = nil) {
    self.kind = kind
    self.severity = severity
    self.text = text
    self.advice = advice
  }

  /// A condition whose text contains a moment.
  public init(_ kind: Kind, _ severity: Severity, at timeMs: Timestamp, advice: String? = nil, text: (String) -> String)
  {
    self.init(kind, severity, text(UTCText.format(timeMs)), advice: advice)
    self.timeMs = timeMs
  }

  /// The text, with its moment as the reader writes moments.
  public func text(formatting format: (Timestamp) -> String) -> String {
    guard let timeMs else { return text }
    return text.replacing(UTCText.format(timeMs), with: format(timeMs))
  }
}
