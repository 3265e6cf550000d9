import Market
import NodeAPI

/// What the node holds and owes.
extension DocumentText {
  /// What `position` shows.
  public func position(_ position: PositionDocument) -> String {
    var lines = position.hours.isEmpty ? ["You hold no hours."] : position.hours.flatMap(hours)
    lines += position.sales.map { "You have to deliver \(gpuHours($0.gpuSeconds)) GPU-hours of \($0.gpuClass)." }
    guard !position.isPartial else { return lines.joined(separator: "\n") }
    lines += position.dues.isEmpty ? ["You owe nothing."] : position.dues.map(due)
    if position.dues.count > 1 {
      let total = position.dues.map { $0.owedMicros + $0.toConfirmMicros + $0.laterMicros }.reduce(0, +)
      lines.append("That is \(style(cost(total), .bold)) in all.")
    }
    if position.receivableMicros > 0 { lines.append("Others owe you \(cost(position.receivableMicros)).") }
    if position.bookedSalesMicros > 0 {
      lines.append("Your sales will bring \(cost(position.bookedSalesMicros)) more; see `calendar`.")
    }
    return lines.joined(separator: "\n")
  }

  private func hours(_ hours: PositionDocument.Hours) -> [String] {
    func result(_ micros: Int64) -> String {
      style("a \(micros < 0 ? "loss" : "gain") of \(cost(abs(micros)))", micros < 0 ? .red : .green)
    }
    var lines = hours.blocks.map { block in
      "You hold \(style("\(block.gpus) x \(hours.gpuClass)", .bold)), \(period(block.startMs, block.endMs))."
    }
    if !hours.blocks.isEmpty {
      let gain = hours.valueMicros - hours.costMicros
      lines.append(
        "  These \(gpuHours(hours.gpuSeconds)) GPU-hours cost \(cost(hours.costMicros)), and "
          + (gain == 0 ? "show no gain or loss." : "are worth \(cost(hours.valueMicros)) now: \(result(gain))."))
      if gain != 0, hours.bidMicros < hours.valueMicros {
        let bids = hours.bidMicros == 0 ? "Nobody bids for them" : "Bids would pay \(cost(hours.bidMicros)) of that"
        lines.append("  \(bids), so \(hours.bidMicros == 0 ? "that" : "the rest") is what other sellers ask.")
      }
    }
    if hours.soldGainMicros != 0 || hours.blocks.isEmpty {
      lines.append("  You have resold hours of \(hours.gpuClass) at \(result(hours.soldGainMicros)).")
    }
    return lines
  }

  private func due(_ due: PositionDocument.Due) -> String {
    let parts: [String?] = [
      due.owedMicros > 0 ? "\(cost(due.owedMicros)) now" : nil,
      due.toConfirmMicros > 0 ? "\(cost(due.toConfirmMicros)) once you confirm the hours" : nil,
      due.laterMicros > 0 ? "\(cost(due.laterMicros)) for the hours ahead" : nil,
    ]
    var line = "You owe \(node(due.node, named: due.name)) \(parts.compactMap(\.self).joined(separator: ", and "))."
    if let micros = due.urgentMicros, let deadlineMs = due.deadlineMs {
      let deadline = time.withoutSeconds.short(deadlineMs)
      line += " " + style("Pay \(cost(micros)) by \(deadline), or a booking lapses.", .yellow)
    }
    let isPayable = due.owedMicros + due.toConfirmMicros > 0 || due.urgentMicros != nil
    return line + (isPayable ? " To pay: pay \(Self.short(due.node))" : "")
  }
}
