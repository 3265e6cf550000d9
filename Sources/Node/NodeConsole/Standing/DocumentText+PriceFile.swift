import Market
import NodeAPI

extension DocumentText {
  /// How a price file was read, so that the owner can compare it with the supplier's figures.
  func priceFile(_ file: PriceFileDocument) -> String {
    var table = TextTable(["POWER PRICES", "READ AS", "SOURCE"])
    let findings: [(label: String, setting: String, finding: PriceFileDocument.Finding?)] = [
      ("column", "column", file.column), ("unit", "unit", file.unit), ("time", "time", file.time),
      ("times mark the", "time_marks", file.timeMarks), ("zone", "zone", file.zone),
      ("date order", "date_order", file.dateOrder),
    ]
    for case (let label, let setting, let finding?) in findings {
      let source =
        switch finding.source {
        case .file: "the file"
        case .setting: "your settings"
        case .default: "the default; set power.\(setting) to change it"
        }
      table.append([.init(label), .init(finding.value), .init(source)])
    }
    var lines = [table.render(colours: colours)]
    if let stepMs = file.stepMs {
      let span = "from \(time.short(file.startMs)) until \(time.short(file.endMs))"
      let gaps = file.gaps == 0 ? "" : ", with \(counted(file.gaps, "gap"))"
      let prices = file.firstPrices.map {
        "  \(time.short($0.startMs))  \(Decimal.format(micros: $0.priceMicros))"
      }
      lines.append(
        "\(counted(file.count, "price")) in steps of \(DurationText.format(stepMs)), \(span)\(gaps).")
      lines.append("The first prices per kWh, in local time, before power.rate and power.surcharge:")
      lines += prices
    } else {
      lines += file.firstPrices.map {
        "\(Decimal.format(micros: $0.priceMicros)) per kWh at all times, before power.rate and power.surcharge."
      }
    }
    if file.endMs <= time.now { lines.append(style("All of these prices are in the past.", .red)) }
    lines += file.warnings.map { style($0, .red) }
    return lines.joined(separator: "\n")
  }
}
