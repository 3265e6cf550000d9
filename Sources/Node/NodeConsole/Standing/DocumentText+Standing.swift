import Market
import NodeAPI

/// The owner's screen.
extension DocumentText {
  private static let cellMs: TimeSpan = 3 * 3_600_000
  private static let cellsPerDay = 8
  private static let maximumBands: Int64 = 32

  /// The standing offers, the week of each GPU, and the day so far.
  public func standing(_ week: StandingDocument) -> String {
    var head = week.offers.enumerated().map { style("\($0 + 1)  \($1.line)", .bold) }
    if head.isEmpty { head = ["No standing offers. To sell all free hours: standing all at 2.10"] }
    if let price = week.powerPrice { head.append(style("Power in \(currency) per kWh: \(price)", .plain)) }
    if let earns = week.idleEarns { head.append(style("Idle work in \(currency) per GPU-hour: \(earns)", .plain)) }
    if let report = week.shed { head.append(shed(report)) }
    head += week.troubles.map { style($0, .red) }
    let parts = [
      head.joined(separator: "\n"), week.dryRun?.priceFile.map(priceFile) ?? "", chart(week.classes),
      week.machines.map { machines($0, isBrief: true) } ?? "",
      week.dryRun.map(dryRun) ?? today(week.today),
    ]
    return parts.filter { !$0.isEmpty }.joined(separator: "\n\n")
  }

  private func chart(_ classes: [ClassWeekDocument]) -> String {
    guard !classes.isEmpty else { return "" }
    let midnight = time.calendar.midnight(before: time.now)
    let days = (0..<8).map { day in
      let noon = time.calendar.reading(at: midnight + Int64(day) * 86_400_000 + 43_200_000)
      return "|\(TimeText.weekdays[noon.weekday - 1])    "
    }
    var table = TextTable(["GPU", .init(days.joined())])
    for week in classes {
      let prices = Set(week.hours.compactMap(\.priceMicros)).sorted().map { Decimal.format(micros: $0) }
      let range = (prices.prefix(1) + prices.dropFirst().suffix(1)).joined(separator: " to ")
      let idle = week.devices.count { $0.use == .idle }
      table.appendRule(
        week.gpuClass + (range.isEmpty ? "" : " at \(range) \(currency)")
          + (idle > 0 ? "; idle work runs on \(idle)" : ""),
        .cyan)
      let cells = (0..<days.count * Self.cellsPerDay).map { cell in
        let start = midnight + Int64(cell) * Self.cellMs
        return week.hours.filter { $0.startMs < start + Self.cellMs && start < $0.endMs }
      }
      // In a large cluster, the first GPU of each band stands for the others.
      let band = Int((week.gpus + Self.maximumBands - 1) / Self.maximumBands)
      let firstGPUs = stride(from: 0, to: week.gpus, by: max(1, band))
      let rows = firstGPUs.map { gpu in (gpu: gpu, marks: String(cells.map { Self.mark(ofGPU: gpu, in: $0) })) }
      let starts = rows.indices.filter { $0 == 0 || rows[$0].marks != rows[$0 - 1].marks }.map { rows[$0] }
      for (row, end) in zip(starts, starts.dropFirst().map(\.gpu) + [week.gpus]) {
        table.append([.init(end - row.gpu == 1 ? "\(end)" : "\(row.gpu + 1)-\(end)"), .init(row.marks)])
      }
    }
    return table.render(colours: colours) + "\n"
      + style("# sold   o on sale   + on sale, idle work   ~ idle work   . off", .dim) + "\n"
      + style("Each mark is 3 hours. Run `standing why` to see how each hour is priced.", .dim)
  }

  private static func mark(ofGPU gpu: Int64, in hours: [PlannedHoursDocument]) -> Character {
    if hours.isEmpty { return " " }
    if hours.contains(where: { gpu < $0.sold }) { return "#" }
    let isIdle = hours.contains { gpu < $0.sold + $0.idle }
    if hours.contains(where: { gpu < $0.sold + $0.onSale }) { return isIdle ? "+" : "o" }
    return isIdle ? "~" : "."
  }

  private func today(_ sums: [DaySumDocument]) -> String {
    guard !sums.isEmpty else { return "" }
    var table = TextTable(
      [.init("TODAY")] + ["GPU-HOURS", "kWh", "EARNED", "POWER", "NET \(currency)"].map { .init($0, .decimal) })
    for sum in sums {
      let figures = [
        sum.gpuSeconds * 2500 / 9, sum.joules * 5 / 18, sum.earnedMicros, sum.costMicros,
        sum.earnedMicros - sum.costMicros,
      ]
      table.append(
        [.init(["lease": "leases", "idle": "idle work"][sum.use] ?? sum.use)]
          + figures.map { .init(Self.hundredths($0)) })
    }
    return table.render(colours: colours)
  }

  private static func hundredths(_ micros: some BinaryInteger) -> String {
    Decimal.format(micros: (Int128(micros) + (micros < 0 ? -5000 : 5000)) / 10_000 * 10_000)
  }

  private func dryRun(_ run: DryRunDocument) -> String {
    var table = TextTable(["WOULD OFFER", .init("PRICE", .decimal), "FROM", "UNTIL"])
    for offer in run.offers {
      table.append([
        .init("\(offer.gpus) \(offer.gpuClass)" + (offer.interruptible ? ", interruptible" : "")),
        .price(offer.priceMicros), .init(time.short(offer.startMs)), .init(time.short(offer.endMs)),
      ])
    }
    let gap = run.unknownPeriods.map { " Your node may have missed trades \(list($0))." } ?? ""
    return """
      \(run.offers.isEmpty ? "It would offer nothing now." : table.render(colours: colours))
      It could have won \(run.trades) of last week's \(counted(run.marketTrades, "trade")): \
      \(Self.hundredths(run.gpuSeconds * 2500 / 9)) GPU-hours, \(Self.hundredths(run.earnedMicros)) \(currency).\(gap)
      This was a dry run: nothing has changed.
      """
  }

  /// Each hour of the week with the reason for its price.
  public func reasons(_ classes: [ClassWeekDocument]) -> String {
    guard !classes.isEmpty else { return "No such GPUs were found in the worker or in a standing offer." }
    var table = TextTable([
      "FROM", .init("SOLD", .right), .init("ON SALE", .right), .init("IDLE", .right), .init("PRICE", .decimal),
      .init("COST", .decimal), "DETAILS",
    ])
    for week in classes {
      table.appendRule(week.gpuClass, .cyan)
      for hours in week.hours {
        let prices = [hours.priceMicros, hours.costMicros].map { $0.map { Decimal.format(micros: $0) } ?? "" }
        table.append([
          .init(time.short(hours.startMs)), .init(hours.sold), .init(hours.onSale), .init(hours.idle),
          .init(prices[0]), .init(prices[1]), .init(hours.why),
        ])
      }
    }
    return render(table)
  }

  /// A power event.
  public func shed(_ report: ShedReportDocument) -> String { Self.shed(report, time: time) }

  /// All power events.
  public func shed(reports: [ShedReportDocument]) -> String {
    reports.isEmpty ? "No power events yet. To start one: shed for 2h" : reports.map(shed).joined(separator: "\n")
  }

  static func shed(_ report: ShedReportDocument, time: TimeText) -> String {
    func moment(_ ms: Timestamp) -> String { time.short(min(max(0, ms), Timestamp.maximum)) }
    let end =
      report.endMs.map { "ended \(moment($0))" }
      ?? "continues until "
      + "\(report.untilMs.map(moment) ?? (report.cause == "file" ? "its file is removed" : "shed off"))"
    let scope = report.outlook?.scope ?? (report.machines ?? report.onlyGpus)?.joined(separator: ", ")
    let place = scope.map { " on " + $0 } ?? ""
    var lines = [
      "Power event\(place) from \(moment(report.startMs)), \(end)\(report.note.map { ": \($0)" } ?? "")"
    ]
    if report.onlyGpus == nil {
      lines.append("  \(hundredths(Int128(report.withdrawnGpuSeconds) * 2500 / 9)) unsold GPU-hours withdrawn")
    }
    let interrupted = report.gpus.count { $0.interrupted }
    if interrupted > 0 { lines.append("  interruptible leases on \(counted(interrupted, "GPU")) were given notice") }
    if report.gpus.count > interrupted {
      lines.append(
        "  idle work on \(counted(report.gpus.count - interrupted, "GPU")) "
          + (report.idleEndedMs.map { "ended \(moment($0))" } ?? "is ending"))
    }
    // Over a few milliseconds, the figure would be only the rounding of the joules.
    if report.gpus.contains(where: { $0.observedMs >= 1000 }) {
      let ways = Set(report.gpus.map(\.measuredBy)).sorted().map {
        $0 == ShedReportDocument.estimate ? "estimated from \($0)" : "measured by \($0)"
      }
      lines.append(
        "  \(report.watts) W and \(hundredths(Int128(report.joules) * 5 / 18)) kWh shed, \(ways.joined(separator: " and "))"
      )
    }
    if let outlook = report.outlook { lines += freeTimes(outlook, moment: moment) }
    return lines.map(TerminalText.clean).joined(separator: "\n")
  }

  /// The lines of `status` about a power event.
  func statusLines(_ outlook: ShedOutlookDocument) -> [String] {
    let end = outlook.untilMs.map { time.short($0) } ?? "you run `p2pnode shed off`"
    return ["\(outlook.scope ?? "all GPUs") taken back until \(end)"]
      + Self.freeTimes(outlook) { time.short($0) }
  }

  private static func freeTimes(_ outlook: ShedOutlookDocument, moment: (Timestamp) -> String) -> [String] {
    let gpus = outlook.scope ?? "your GPUs"
    var lines: [String] = []
    if let freeMs = outlook.freeMs, let untilMs = outlook.untilMs, untilMs <= freeMs {
      lines.append("A lease keeps \(gpus) until \(moment(freeMs)), which is after this event ends.")
    } else {
      let when = outlook.freeMs.map { "from \(moment($0))" } ?? "now"
      lines.append("You can use \(gpus) \(when).")
    }
    if let free = outlook.freeMeanwhile { lines.append("Only \(free) can be used now.") }
    if outlook.mayBeExtended {
      lines.append("A renter can still extend its lease, unless you take back all GPUs.")
    }
    if let next = outlook.nextLeaseMs { lines.append("Stop by \(moment(next)), when a firm booking starts.") }
    return lines
  }
}
