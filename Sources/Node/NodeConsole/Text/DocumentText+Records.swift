import NodeAPI

/// Public records.
extension DocumentText {
  /// A node's public record in a table. Declined proposals are left out: most of them lost a race for the offer.
  func record(_ record: RecordDocument) -> TextTable.Cell {
    if record.proofs > 0 { return .init("\(record.settled), fraud", .red) }
    if let broken = record.brokenLeases, broken > 0 { return .init("\(record.settled), \(broken) broken", .red) }
    if record.expiries > 0 { return .init("\(record.settled), \(record.expiries) unanswered", .yellow) }
    return record.settled > 0 ? .init(record.settled) : .init("none", .dim)
  }

  /// A node's public record in full.
  public func record(_ document: NodeRecordDocument) -> String {
    let record = document.record
    var table = TextTable(["", ""])
    table.append("node", document.node + (document.own ? " (own)" : ""), .cyan)
    for key in document.predecessors ?? [] { table.append("took over from", key) }
    if let successor = document.successor {
      let moment = document.handedOverMs.map { " " + time.short($0) } ?? ""
      table.append("handed over to", successor + moment, .yellow)
    }
    table.append("since", record.sinceMs.map { time.short($0) } ?? "unknown")
    table.append("trades", "\(record.settled) settled", record.settled > 0 ? .green : .plain)
    if let broken = record.brokenLeases {
      let listing = broken > 0 ? "; see: proofs \(Self.short(document.node))" : ""
      let text = "\(counted(broken, "lease"))\(share(record.brokenPercent, "of its trades"))\(listing)"
      table.append("broken", text, broken > 0 ? .red : .plain)
    }
    let notTraded = "\(counted(record.failed, "proposal")) declined or unanswered"
    table.append("not traded", notTraded + share(record.failurePercent, "of these and its trades"))
    table.append("GPU-hours", "\(gpuHours(record.soldGpuSeconds)) sold, \(gpuHours(record.boughtGpuSeconds)) bought")
    table.append("accepts", "\(record.accepts)\(share(record.acceptPercent, "of the proposals it received"))")
    table.append("rejects", rejects(record.rejects))
    table.append("expiries", "\(record.expiries) proposals that it did not answer")
    table.append("proposals", "\(record.proposals) of its own")
    table.append("releases", "\(record.releases)\(share(record.releasePercent, "of its proposals"))")
    table.append("holds lapsed", "\(record.holdsLapsed) for purchases that it did not complete")
    table.append(
      "fraud", record.proofs == 0 ? "none proven" : "proven, \(counted(record.proofs, "proof"))",
      record.proofs == 0 ? .plain : .red)
    var lines = [render(table)] + (document.newcomer.map { [newcomerText($0)] } ?? [])
    if record.sinceMs == nil, !document.own {
      lines.append("Your node does not have this node's feed, so it does not know whether it has traded.")
    }
    return (lines + (document.account.map { [balance($0), $0.conductText] } ?? [])).joined(separator: "\n")
  }

  private func share(_ percent: Int?, _ whole: String) -> String { percent.map { ", \($0)% \(whole)" } ?? "" }

  private func rejects(_ rejects: RecordDocument.Rejects) -> String {
    let reasons = [
      ("order not open", rejects.orderClosed), ("no capacity", rejects.noCapacity), ("wrong terms", rejects.badTerms),
      ("stopping", rejects.stopping), ("no hold", rejects.noHold),
    ]
    let given = reasons.filter { $0.1 > 0 }
    return given.isEmpty ? "0" : given.map { "\($0.1) \($0.0)" }.joined(separator: ", ")
  }

  /// What a newcomer may have open.
  func newcomerText(_ newcomer: NewcomerDocument) -> String {
    "This node is a newcomer with \(counted(newcomer.settled, "settled trade")). "
      + "Until it has \(newcomer.trades), its open orders "
      + "are limited to \(newcomer.maximumGpus) GPUs; they now have \(newcomer.openGpus)."
  }
}
