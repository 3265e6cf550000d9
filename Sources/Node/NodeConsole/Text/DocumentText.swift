import Market
import NodeAPI

/// The node's documents as a person reads them: sentences and tables, ids short, times local.
///
/// Each function returns text without a line break at its end. For an empty list it is a sentence that names the next
/// step.
public struct DocumentText: Sendable {
  /// The currency's code.
  public let currency: String
  /// The length of a slot in milliseconds, the shortest lease there is.
  public let slotMs: TimeSpan
  /// How many classes the network has.
  let classCount: Int
  /// How moments are written.
  public let time: TimeText
  /// Whether the text goes to a terminal that shows colours.
  public let colours: Bool
  /// The terminal's columns; nil when the text goes elsewhere.
  package let width: Int?
  /// The periods whose trades the node may have missed.
  package var unknownPeriods: [UnknownPeriodDocument] = []

  /// Text for a reader on `network` whose clock shows `now`.
  public init(
    network: NetworkDocument, now: Timestamp, calendar: LocalCalendar = LocalCalendar(), colours: Bool = false,
    width: Int? = nil
  ) {
    self.width = width
    currency = network.currency
    slotMs = network.slotMs
    classCount = network.gpuClasses.count
    time = TimeText(calendar: calendar, now: now, showsSeconds: network.slotMs % 60_000 != 0)
    self.colours = colours
  }

  static func short(_ id: some CustomStringConvertible) -> String { IdentifierPrefix.short(id) }

  /// A node's short id, with its name if it has one.
  func node(_ id: some CustomStringConvertible, named name: String?) -> String {
    TerminalText.field(IdentifierPrefix.short(id, named: name))
  }

  /// Delivery hours with their dates, such as `Tue 12 Jan 00:00 to Sat 16 Jan 00:00`.
  func period(_ startMs: Timestamp, _ endMs: Timestamp) -> String {
    [startMs, endMs].map { time.withoutSeconds.dated($0) }.joined(separator: " to ")
  }

  func style(_ text: String, _ style: TextStyle) -> String {
    style.apply(to: TerminalText.clean(text), colours: colours)
  }

  /// A table, and below it a dimmed line for each note.
  func render(_ table: TextTable, notes: [String] = []) -> String {
    ([table.render(colours: colours, width: width)] + notes.map { style($0, .dim) }).joined(separator: "\n")
  }

  package func money(_ micros: Int64) -> String { "\(CostText.grouped(micros: micros)) \(currency)" }

  package func cost(_ micros: Int64) -> String { "\(CostText.format(micros: micros)) \(currency)" }

  func price(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(currency) per GPU-hour" }

  /// `a or b`; `any class` for all of the network's. A long list is cut short: a bid for any class from a node with
  /// another catalogue names dozens.
  func classes(_ ids: [String], separator: String = " or ", atMost most: Int = .max) -> String {
    if ids.count > 1, ids.count == classCount { return "any class" }
    if ids.count > most { return ids.prefix(most).joined(separator: separator) + " +\(ids.count - most)" }
    let shown = ids.count > 12 ? ids.prefix(2) + ["\(ids.count - 2) others"] : ids[...]
    return shown.joined(separator: separator)
  }

  /// The length of a span, such as `3h`.
  func span(_ startMs: Timestamp, _ endMs: Timestamp) -> String { DurationText.format(max(0, endMs - startMs)) }

  public static func classes(_ gpuClasses: [NetworkDocument.GPUClassDocument], colours: Bool, width: Int? = nil)
    -> String
  {
    var table = TextTable([
      "CLASS", "VENDOR", "MODEL", "INTERFACE", .init("VRAM MiB", .right), .init("BOARD W", .right),
    ])
    for gpuClass in gpuClasses {
      table.append([
        .init(gpuClass.id, .cyan), .init(gpuClass.vendor), .init(gpuClass.model), .init(gpuClass.interface),
        .init(gpuClass.vramMib), .init(gpuClass.boardPowerWatts),
      ])
    }
    return table.render(colours: colours, width: width)
  }
}
