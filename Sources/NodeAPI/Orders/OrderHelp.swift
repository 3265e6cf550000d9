import Market

/// Help text that several commands about orders share.
enum OrderHelp {
  static let orderID = "ORDER is an order's id or its first digits, at least 4."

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

  private static func line(_ words: String, _ text: String) -> String {
    "  " + words + String(repeating: " ", count: max(1, textColumn - 2 - words.count)) + text
  }

  /// Where the texts begin that explain the parts of an order.
  private static let textColumn = 25

  static let demands = """
    \(Attribute.inLineOrder.compactMap(line(demanding:)).joined(separator: "\n"))
      cores at least NUMBER  processor cores of the lease; with split, of its smallest piece
      ram at least SIZE      main memory, likewise
      disk at least SIZE     disk space, likewise
      bandwidth at least N   Mbit/s that the provider's site downloads; or 10gbit
      driver VERSION         this driver or a later one
      cuda at least VERSION  a driver that supports this CUDA version
                             These six limit the bid to the \(OrderRules.maximumProviders) cheapest providers that qualify now. The list is fixed
                             while the bid waits; to renew it, amend the bid without providers and require them again.
      probed                 each of these must be measured on the machine, not declared by its owner
      providers ID[,ID]      only from these nodes: their ids or first digits; or:
      not-providers ID[,ID]  from all but these nodes
      trades at least NUMBER settled trades in the provider's public record
      failures at most N%    trades that the provider failed, of all in its public record
    """

  static let pieces = """
      co-located             all GPUs from one offer, in one trade (the default); or:
      split                  in pieces from several offers, all for the same hours, bought from all of them or from none
      split apart            the same, and the pieces may have different hours
      pieces of COUNT        the same, and the fewest GPUs in one trade
      all-or-none            all GPUs at once, or nothing; with split, from several offers
    """

  static let working = """
      gtc                    open until it is filled, cancelled or too late to fill (the default)
      expires in SPAN        open until then (gtt); or: expires at TIME
      ioc                    take what can be taken at once and cancel the rest
      fok                    take all of it at once in one trade, or nothing
      post-only              only wait to be taken; refused when it would take at once
    """

  /// What `without` takes out, in lines of at most 120 characters.
  static let removals: String = {
    var lines = [line("without PART[,PART]", "take something out:")]
    for (index, part) in AmendDraft.removable.enumerated() {
      let word = part.word + (index < AmendDraft.removable.count - 1 ? "," : "")
      if lines[lines.count - 1].count + 1 + word.count > 120 {
        lines.append(String(repeating: " ", count: textColumn) + word)
      } else {
        lines[lines.count - 1] += " " + word
      }
    }
    return lines.joined(separator: "\n")
  }()

  static let words = """
    PRICE is per GPU-hour, with at most 6 decimals. A DURATION or SPAN is 90s, 30m, 3h, 2d or 1h30m.
    A TIME is now, +2h (from now), 14:00 (the next such local time) or 2026-11-24T14:00Z.
    A SIZE is 80g, 80000m or 2t, as GPUs and disks are sold, or 80gib or 81920mib.
    """
}
