import NodeAPI

/// The book of a node that may have only part of the market.
extension DocumentText {
  /// The market at a glance, followed by the reasons why orders may be missing.
  public func summary(_ classes: [BookSummaryDocument], of status: StatusDocument) -> String {
    let hasOrders = classes.contains { $0.offers + $0.bids + ($0.staleOffers ?? 0) + ($0.staleBids ?? 0) > 0 }
    if let warning = clockWarning(for: status), classes.allSatisfy({ $0.offers + $0.bids == 0 }) { return warning }
    let isPartial = status.catchUp?.isBookPartial == true
    var lines = gaps(inBookOf: status)
    let advice = updateAdvice(for: status)
    lines += advice.map { style($0, .yellow) }
    let isKnownToBeEmpty = !isPartial && advice.isEmpty
    if hasOrders || isKnownToBeEmpty { lines.insert(summary(classes, isPartial: isPartial), at: 0) }
    return lines.joined(separator: "\n")
  }

  /// The orders of one class, followed by the reasons why some may be missing.
  ///
  /// - Parameter hiddenCount: how many stale orders the node has left out.
  public func book(_ book: BookDocument, of status: StatusDocument, hiddenCount: Int = 0) -> String {
    let orders = book.offers + book.bids
    if let warning = clockWarning(for: status), orders.isEmpty { return warning }
    let isPartial = status.catchUp?.isBookPartial == true
    var lines = gaps(inBookOf: status)
    if !orders.isEmpty || (!isPartial && hiddenCount == 0) { lines.insert(self.book(book), at: 0) }
    if hiddenCount > 0 { lines.append(hiddenOrders(hiddenCount, isPartial: isPartial)) }
    if isPartial, orders.contains(where: \.stale) {
      lines.append("An order may be marked stale only because its owner's latest entries have not arrived.")
    }
    return lines.joined(separator: "\n")
  }

  /// Such as `3 keys, using 2 of 256 MiB`.
  func usage(of newKeys: NewKeysDocument) -> String {
    let used = MemoryText.mebibytes(bytes: newKeys.usedBytes)
    let allowance = MemoryText.mebibytes(bytes: newKeys.allowanceBytes)
    return "\(counted(newKeys.keys, "key")), using \(used) of \(allowance) MiB"
  }

  private func gaps(inBookOf status: StatusDocument) -> [String] {
    var gaps: [String] = []
    if let catchUp = status.catchUp, catchUp.isBookPartial {
      gaps.append("The node is \(catchUp.summary), so orders may be missing.")
    }
    if status.newKeys?.full == true { gaps.append(NewKeysDocument.fullWarning) }
    return gaps.map { style($0, .yellow) } + [clockWarning(for: status)].compactMap(\.self)
  }

  private func clockWarning(for status: StatusDocument) -> String? {
    status.clockTrouble.map { style("Orders may be missing: \($0)", .yellow) }
  }
}
