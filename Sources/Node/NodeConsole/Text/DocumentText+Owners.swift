import NodeAPI

/// Owners whose orders are not taken.
extension DocumentText {
  /// That an owner has fallen silent or is back, in one line.
  public func owner(_ event: OwnerEventDocument) -> String {
    let name = style(Self.short(event.owner), .cyan)
    let state =
      event.silent
      ? "\(style("silent", .yellow)) since \(time.short(event.lastEntryMs))"
      : style("back", .green)
    guard event.orders > 0 else { return "\(name) is \(state)" }
    let orders =
      "\(counted(event.orders, "order")) for \(TerminalText.clean(classes(event.gpuClasses, separator: ", ")))"
    let isOne = event.orders == 1
    return "\(name) is \(state): its \(orders) "
      + (event.silent
        ? "\(isOne ? "is" : "are") skipped until it is back" : "can be matched again")
  }

  /// The most owners that ``awaited(_:)`` names.
  private static let maximumAwaited = 3

  /// For whom an order waits, a line for each owner.
  func awaited(_ document: WhyDocument) -> [String] {
    let owners = document.waitsForOwners ?? []
    let counter = document.order.side == .offer ? "bid" : "offer"
    let lines = owners.prefix(Self.maximumAwaited).map { owner in
      let effect =
        if owner.trades > 0 {
          "\(counted(owner.trades, "trade")) proposed to it \(owner.trades == 1 ? "is" : "are") still undecided"
        } else if owner.because == AwaitedOwnerDocument.credit {
          "its matching \(counter) is skipped until the debt is paid; "
            + (counter == "offer"
              ? "run `pay \(Self.short(owner.owner))`" : "credit.nodes in config.yaml raises its limit")
        } else if let retry = owner.retryMs {
          "its matching \(counter) is skipped until \(time.short(retry))"
        } else {
          "its matching \(counter) is skipped until it is back"
        }
      return "Waiting for \(style(Self.short(owner.owner), .cyan)), \(state(of: owner)): \(effect)."
    }
    let others = owners.count - lines.count
    return others > 0 ? lines + ["Waiting for \(counted(others, "other node")) as well."] : lines
  }

  private func state(of owner: AwaitedOwnerDocument) -> String {
    switch owner.because {
    case AwaitedOwnerDocument.silent: "silent since \(time.short(owner.lastEntryMs))"
    case AwaitedOwnerDocument.noAnswer: "which did not answer this node"
    case AwaitedOwnerDocument.credit: "with which the credit limit is reached"
    default: "whose feed contradicts itself"
    }
  }
}
