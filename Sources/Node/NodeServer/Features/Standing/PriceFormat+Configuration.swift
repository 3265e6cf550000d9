import PriceFiles

/// The settings under `power` that say how to read a price file.
extension PriceFormat {
  static let keys = Setting.allCases.map(\.key)

  init(_ layers: ConfigurationLayers, rateMicros: Int64) throws(ConfigurationError) {
    var format = PriceFormat()
    for setting in Setting.allCases {
      format = try layers.value(setting.key) { format.with(setting, $0) } ?? format
    }
    format.rateMicros = rateMicros
    self = format
  }
}

extension PriceFormat.Setting {
  fileprivate var key: ConfigurationKey {
    switch self {
    case .column:
      .live(name, allowed: "a heading, a column's number, or a JSON field or path", "The column with the prices")
    case .unit:
      .live(name, allowed: "kWh, MWh, or a unit such as ct/kWh or EUR/MWh", "The unit of the prices in the file")
    case .zone:
      .live(name, allowed: "a name such as Europe/Berlin, UTC, or an offset such as +10:00", "The file's time zone")
    case .dateOrder:
      .live(name, allowed: "dmy, mdy or ymd", "The order of day, month and year in the file")
    case .decimal:
      .live(name, allowed: "point or comma", "The decimal mark in the file")
    case .rows:
      .live(name, allowed: "COLUMN = VALUE, or several separated by semicolons", "Which rows of the file to use")
    case .time:
      .live(name, allowed: "a column, or several such as Date + Hour", "The columns with the times")
    case .timeMarks:
      .live(name, allowed: "start or end", "Whether a time is the start or the end of its interval")
    case .period:
      .live(name, allowed: "a column", "The column that numbers the intervals of a day from 1")
    case .step:
      .live(name, allowed: "1m to 1d", "The length of an interval whose end the file does not state")
    }
  }
}
