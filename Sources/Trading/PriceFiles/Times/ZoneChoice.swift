/// The zone in which a file's times are read.
struct ZoneChoice {
  private static let zoneHeadings: Set<[String]> = [["timezone"], ["time", "zone"], ["tz"]]

  /// Nil if every time has its own offset.
  private var zone: PriceZone?
  private var standardOffset: Int64 = 0
  let finding: Finding

  init(_ table: PriceTable, columns: TimeColumns, points: [WrittenTime.Point], setting: PriceZone?)
    throws(PriceFileError)
  {
    guard let local = points.first(where: { $0.offset == nil }) else {
      finding = Finding(points.allSatisfy { $0.offset == 0 } ? "UTC" : "the offset of each time", source: .file)
      return
    }
    // Only the season's rules matter here, so any order of day and month will do.
    let day = PriceFormat.DateOrder.allCases.compactMap { local.date?.midnight(order: $0) }.max() ?? 0
    let stated = Self.statedZone(table, columns: columns, points: points)
    guard let zone = setting ?? stated else {
      throw PriceFileError(
        "the times in \(columns.parts.map(table.name).joined(separator: " + ").quoted) do not state their time zone",
        set: .zone, to: #"a name such as "Europe/Berlin" or "America/Chicago", or to "UTC""#)
    }
    let offsets = zone.offsets(around: day)
    if let stated, let setting {
      // Some sources mean standard time all year when they write CET.
      let statedOffsets = stated.offsets(around: day)
      guard offsets == statedOffsets || offsets == Array(statedOffsets.prefix(1)) else {
        throw PriceFileError(
          "the file's times are in \(stated.name), but power.zone says \(setting.name): correct or remove the setting",
          settings: [.zone])
      }
    }
    self.zone = zone
    standardOffset = offsets.first ?? 0
    finding = Finding(zone.name, source: setting == nil ? .file : .setting)
  }

  /// The moments that a time can mean, ascending: none if daylight saving time skips it, two if it is repeated.
  ///
  /// - Parameter clock: seconds since 1970 on the file's clock.
  func moments(showing clock: Int64, writtenAs point: WrittenTime.Point) -> [Int64] {
    if let offset = point.offset { return [clock - offset] }
    let moments = zone?.moments(showing: clock) ?? []
    guard let abbreviation = point.abbreviation else { return moments }
    let isDaylightTime = TimeScanner.daylightAbbreviations.contains(abbreviation)
    return moments.filter { (clock - $0 != standardOffset) == isDaylightTime }
  }

  private static func statedZone(_ table: PriceTable, columns: TimeColumns, points: [WrittenTime.Point]) -> PriceZone? {
    if let zone = columns.parts.lazy.compactMap({ PriceZone(heading: table.columns[$0].heading) }).first { return zone }
    if let zone = PriceZone(regionIn: points.compactMap(\.abbreviation)) { return zone }
    let field = table.columns.indices.first { zoneHeadings.contains(table.columns[$0].heading.words) }
    guard let field, table.isConstant(field) else { return nil }
    return table.rows[0].value(field).flatMap { PriceZone(name: $0) }
  }
}
