import Market
import NodeAPI

/// Help text that several commands about orders share.
enum OrderHelp {
  static let orderID = "ORDER is an order's id, or at least its first 4 digits."

  static let region = line(offering: .region)

  /// What an offer can state about its machine, apart from the region.
  static let machine = Attribute.inLineOrder.filter { $0 != .region }.map(line(offering:)).joined(separator: "\n")

  private static func line(offering attribute: Attribute) -> String {
    let definition = attribute.definition
    return line("\(OrderClause.attribute(attribute).word) \(definition.placeholder)", definition.offered)
  }

  /// Nil where no bid can demand the attribute.
  private static func line(demanding attribute: Attribute) -> String? {
    let definition = attribute.definition
    guard let demanded = definition.demanded else { return nil }
    let clause = OrderClause.attribute(attribute)
    let bound = clause.bound.map { " at \($0)" } ?? ""
    let value = attribute == .region ? "REGION[,REGION]" : definition.placeholder
    return line("\(clause.word)\(bound) \(value)", demanded)
  }

  private static func line(requiring figure: MachineDemand.Figure) -> String {
    let requirement = figure.requirement
    return line("\(requirement.word) at least \(requirement.kind == .size ? "SIZE" : "N")", requirement.summary)
  }

  private static func line(_ words: String, _ text: String) -> String {
    "  " + words + String(repeating: " ", count: max(1, textColumn - 2 - words.count)) + text
  }

  /// Where the texts begin that explain the parts of an order.
  private static let textColumn = 25

  static let demands = """
    \(Attribute.inLineOrder.compactMap(line(demanding:)).joined(separator: "\n"))
    \(MachineDemand.Figure.allCases.map(line(requiring:)).joined(separator: "\n"))
                             These limit the bid to the \(OrderRules.maximumProviders) cheapest providers
                             whose smallest piece qualifies now. To refresh that,
                             amend the bid without providers and repeat them.
      measured               accept only measured values, not declared ones
      interruptible          buy only hours that the provider can take back
      providers ID[,ID]      buy only from these nodes (ids or first digits); or:
      not-providers ID[,ID]  never buy from these nodes
      trades at least NUMBER settled trades in the provider's public record
      failures at most N%    the failure rate in the provider's public record
    """

  static let ticket = """
    In a terminal, you are asked to confirm an order that is large, books future
    hours or looks like a mistake. A script is never asked. Add --yes to skip the
    question, or --dry-run to see the ticket and place nothing.
    """

  static let anyClass = "Use any as the CLASS to accept every GPU class."

  static let bidTimes = """
      from TIME              the start (default: as soon as possible)
      for DURATION           how long you need the GPUs, without a break; or:
      until TIME             the end; or: through DAY, which includes that day
      within DURATION        let the start move, and end within this time; or:
      by TIME                let the start move, and end by then; or:
      next week, this week   all of that week, or with for, its cheapest hours
    """

  static let pieces = """
      co-located             all GPUs from one offer (the default); or:
      split                  GPUs from several offers for the same hours; either
                             all of these trades settle, or none does
      split apart            like split, but the pieces may have different hours
      pieces of COUNT        like split, with at least COUNT GPUs in each piece
      all-or-none            all the GPUs at once or none, even with split
    """

  static let working = """
      gtc                    stay open until filled, cancelled or too late to fill
                             (the default)
      expires in SPAN        stay open until then (gtt); or: expires at TIME
      ioc                    trade what is available now, and cancel the rest
      fok                    trade everything now in one trade, or nothing
      post-only              wait in the book; refused if it would trade at once
    \(partialMarket)
    """

  static let partialMarket = line("partial-market", "do not wait until the node has the whole market")

  /// What `without` takes out, in lines of at most 79 characters.
  static let removals: String = {
    var lines = [line("without PART[,PART]", "remove options:")]
    for (index, part) in AmendDraft.removable.enumerated() {
      let word = part.word + (index < AmendDraft.removable.count - 1 ? "," : "")
      if lines[lines.count - 1].count + 1 + word.count > 79 {
        lines.append(String(repeating: " ", count: textColumn) + word)
      } else {
        lines[lines.count - 1] += " " + word
      }
    }
    return lines.joined(separator: "\n")
  }()

  static let words = """
    PRICE is per GPU-hour, with at most 6 decimals.
    DURATION and SPAN look like 90s, 30m, 3h, 2d, 1w or 1h30m.
    TIME is now, +2h, 14:00, tomorrow 9am, next tue, 12 Jan or 2026-11-24T14:00Z.
    SIZE looks like 80g, 80000m or 2t (decimal), or 80gib or 81920mib (binary).
    """
}
