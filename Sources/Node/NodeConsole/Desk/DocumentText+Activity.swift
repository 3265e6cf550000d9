import Market
import NodeAPI

/// An order with what has happened to it, as `order --json` prints it.
package struct OrderHistory: Encodable {
  let order: OrderDocument
  let activity: [ActivityDocument]
  /// Nil unless the order is open.
  let why: WhyDocument?

  package init(order: OrderDocument, activity: [ActivityDocument], why: WhyDocument?) {
    self.order = order
    self.activity = activity
    self.why = why
  }
}

/// The log of activity.
extension DocumentText {
  /// A line for each item.
  ///
  /// - Parameter namesOrders: false for the items of a single order.
  package func activity(_ items: [ActivityDocument], namesOrders: Bool = true, ifEmpty empty: String) -> String {
    guard !items.isEmpty else { return empty }
    var table = TextTable(["", ""])
    for item in items {
      let style: TextStyle = item.kind == .notice ? .yellow : item.kind == .filled ? .bold : .plain
      table.append([
        .init(time.withoutSeconds.short(item.timeMs), .dim),
        .init(sentence(item, namesOrder: namesOrders), style),
      ])
    }
    return render(table)
  }

  package func history(_ history: OrderHistory) -> String {
    let lines = [order(history.order), activity(history.activity, namesOrders: false, ifEmpty: "")]
    return (lines + (history.why.map(obstacles) ?? [])).filter { !$0.isEmpty }.joined(separator: "\n")
  }

  /// What the console says of unread news when it opens; nil without any.
  package func headline(_ news: [ActivityDocument]) -> String? {
    let nouns: KeyValuePairs<ActivityDocument.Kind, String> = [
      .filled: "fill", .expired: "expired bid", .ended: "cancelled sale", .notice: "notice",
    ]
    let counts = nouns.map { kind, noun in (count: news.count { $0.kind == kind }, noun: noun) }.filter { $0.count > 0 }
    guard !counts.isEmpty else { return nil }
    return style(
      "You have news: \(counts.map { counted($0.count, $0.noun) }.joined(separator: ", ")). Type news.", .yellow)
  }

  private func sentence(_ item: ActivityDocument, namesOrder: Bool) -> String {
    guard let terms = item.terms else { return item.message ?? item.kind.rawValue }
    let hours =
      "\(terms.gpus) x \(terms.gpuClass) at \(Decimal.format(micros: terms.priceMicros)), \(period(terms.startMs, terms.endMs))"
    let order = "\(terms.side) \(Self.short(item.order ?? ""))"
    if item.kind == .ended {
      let verb = item.timeMs < terms.startMs ? "was cancelled" : "ended early"
      return "trade \(Self.short(item.trade ?? "")) \(verb), which frees \(hours)"
    }
    guard item.kind == .filled else { return "\(namesOrder ? order + " " : "")\(item.kind): \(hours)" }
    let other = node(item.counterparty ?? "", named: item.counterpartyName)
    return "\(terms.side == .bid ? "bought" : "sold") \(hours), for \(cost(item.amountMicros ?? 0)), "
      + "\(terms.side == .bid ? "from" : "to") \(other)\(namesOrder ? ", " + order : "")"
  }
}
