import Market
import NodeAPI

/// What a person confirms before an order is placed, and what `--dry-run` prints.
package struct OrderTicket: Encodable, Sendable {
  /// Hours that begin within this time count as starting now, and may slip while the person reads.
  private static let slackMilliseconds: TimeSpan = 600_000

  /// The order that is placed after a yes. It can buy no more than the ticket says.
  package private(set) var order: OrderRequest
  let preview: PreviewDocument
  /// What a bid buys now.
  let plan: QuoteDocument.Plan
  let warnings: [String]

  package init(
    _ request: OrderRequest, preview: PreviewDocument, pieces: [QuoteDocument.Piece], warnings: [String],
    nowMs: Timestamp
  ) {
    order = request
    self.preview = preview
    plan = QuoteDocument.Plan(pieces: pieces)
    self.warnings = warnings
    guard plan.gpus == request.gpus, let startMs = plan.startMs, let endMs = plan.endMs else { return }
    order.gpuClasses = request.gpuClasses.filter(pieces.map(\.gpuClass).contains)
    order.priceMicros = pieces.map(\.priceMicros).max() ?? request.priceMicros
    if startMs > nowMs + Self.slackMilliseconds {
      order.startMs = startMs
      order.endMs = endMs
      order.withinMs = nil
      order.expiryMs = request.expiryMs.map { min($0, startMs) }
    } else if request.startMs == nil, request.durationMs != nil {
      let latestEndMs = min(endMs + Self.slackMilliseconds, request.endMs ?? .never)
      order.withinMs = min(latestEndMs - nowMs, request.withinMs ?? .max)
      order.endMs = nil
    }
  }

  /// The most that it can cost, or the least that all of an offer brings.
  var limitMicros: Int64 {
    Price(micros: order.priceMicros).total(gpus: order.gpus, seconds: preview.durationMs.seconds)?.micros ?? .max
  }
}

extension DocumentText {
  /// The line above an order that is being typed.
  package func preview(_ preview: PreviewDocument, of order: OrderRequest) -> String {
    let clock = time.withoutSeconds
    let ends = [preview.startMs, preview.endMs].map { time.isToday($0) ? clock.brief($0) : clock.dated($0) }
    let hours = ends.joined(separator: " to ")
    let length = DurationText.format(preview.durationMs)
    let when =
      preview.endMs - preview.startMs > preview.durationMs ? "\(length) within \(hours)" : "\(hours) (\(length))"
    guard preview.tradedGpus < order.gpus || order.side == .offer else {
      return "\(when) · \(order.gpus == 1 ? "trades" : "all \(order.gpus)") now for \(cost(preview.tradedMicros))"
    }
    let now =
      preview.tradedGpus == 0
      ? "none now" : "\(preview.tradedGpus) now for \(CostText.format(micros: preview.tradedMicros))"
    let split = preview.splitGpus.map { ", \($0) with split" } ?? ""
    return
      "\(when) · \(now)\(split) · \(order.side == .bid ? "up to" : "worth") \(CostText.format(micros: preview.totalMicros))"
  }

  package func ticket(_ ticket: OrderTicket) -> String {
    let order = ticket.order
    let start = ticket.plan.startMs ?? ticket.preview.startMs
    let end = ticket.plan.endMs ?? ticket.preview.endMs
    let length = DurationText.format(ticket.preview.durationMs)
    let hours = "\(period(start, end)) \(time.calendar.zone(at: start))"
    let heading =
      "\(order.side == .bid ? "Buy" : "Sell") \(order.gpus) x \(classes(order.gpuClasses)) for \(length), "
      + "\(end - start > ticket.preview.durationMs ? "within " : "")\(hours)"
    let lines = order.side == .bid ? purchase(ticket) : [sale(ticket)]
    return ([style(heading, .bold)] + lines + ticket.warnings.map { style($0, .yellow) }).joined(separator: "\n")
  }

  private func sale(_ ticket: OrderTicket) -> String {
    let now =
      ticket.preview.tradedGpus == 0
      ? "No bid takes them now" : "Bids take \(cost(ticket.preview.tradedMicros)) of that now"
    return
      "At \(price(ticket.order.priceMicros)), that is \(cost(ticket.limitMicros)). \(now). You have to deliver whatever is sold."
  }

  private func purchase(_ ticket: OrderTicket) -> [String] {
    let plan = ticket.plan
    var lines: [String] = []
    if !plan.pieces.isEmpty {
      var table = TextTable([.init("GPUS", .right), "PROVIDER", "PRICE", .init("TOTAL", .decimal)])
      for piece in plan.pieces {
        let prices = piece.allParts.map { Decimal.format(micros: $0.priceMicros) }.joined(separator: ", then ")
        table.append([
          .init(piece.gpus), .init(node(piece.provider, named: piece.providerName)), .init(prices),
          cell(piece.totalMicros),
        ])
      }
      let part = plan.gpus < ticket.order.gpus ? ", for only \(plan.gpus) of the \(ticket.order.gpus) GPUs" : ""
      lines += [render(table), "Total: \(style(cost(plan.totalMicros) + part, .bold))."]
    }
    let limit = "at most \(price(ticket.order.priceMicros)), or \(cost(ticket.limitMicros)) in all"
    if plan.gpus < ticket.order.gpus {
      let waits = ["ioc", "fok"].contains(ticket.order.timeInForce) ? "is cancelled" : "waits in the book"
      lines.append("\(plan.gpus == 0 ? "Nothing trades now, and the bid" : "The rest") \(waits). You pay \(limit).")
      if let gpus = ticket.preview.splitGpus {
        lines.append("Add split to buy \(counted(gpus, "GPU")) from several offers now.")
      }
    } else if ticket.limitMicros > plan.totalMicros {
      lines.append("If the offers change first, you pay \(limit).")
    }
    guard !plan.pieces.isEmpty else {
      return lines + [
        "A provider may want payment within an hour of the fill. Leaving a booking can cost its whole price."
      ]
    }
    return lines + notes("Payment", about: plan.pieces, Self.paymentTerms)
      + notes("Leaving", about: plan.pieces, leavingTerms)
  }

  /// One line if all providers have the same terms, or else one for each.
  private func notes(_ title: String, about pieces: [QuoteDocument.Piece], _ note: (QuoteDocument.Piece) -> String)
    -> [String]
  {
    guard Set(pieces.map(note)).count > 1 else { return ["\(title): \(note(pieces[0]))"] }
    return pieces.map { "\(title), \(Self.short($0.provider)): \(note($0))" }
  }

  private static func paymentTerms(_ piece: QuoteDocument.Piece) -> String {
    if piece.isPaidByWallet { return "Your wallet pays." }
    if piece.delivery == .byHand { return "Nothing now. You get a bill when the hours are over." }
    return [piece].creditWarnings.isEmpty
      ? "Nothing now. You are billed as you use the hours." : "In advance; see below."
  }

  private func leavingTerms(_ piece: QuoteDocument.Piece) -> String {
    piece.commitmentNote(currency: currency) ?? piece.earlyEnd.text
  }
}
