import NodeAPI

/// Completion of the lines that describe an order.
extension CommandCompletion {
  /// The words that may follow `words`, which come after `offer`, `bid` or `quote`.
  func inOrder(_ form: OrderForm, _ words: [String]) -> [String] {
    if form == .offer, words.first == HardwareOffer.word { return inHardwareOffer(words.dropFirst()) }
    if words.isEmpty { return form == .offer ? [HardwareOffer.word] : [] }
    if words.count == 1 { return form == .offer ? gpuClasses : gpuClasses + [OrderRequest.anyClass] }
    guard let classesEnd = words.indices.dropFirst().first(where: { !words[$0].hasSuffix(",") }) else {
      return gpuClasses
    }
    let behind = words[(classesEnd + 1)...]
    guard behind.first == "at" else {
      guard form == .quote else { return ["at"] }
      return behind.isEmpty ? ["at"] + parts(form, behind) : parts(form, behind)
    }
    return behind.count == 1 ? [] : parts(form, behind.dropFirst(2))
  }

  /// The words that may follow `words`, which come after `offer from-hardware`.
  private func inHardwareOffer(_ words: ArraySlice<String>) -> [String] {
    let named = words.prefix(2).prefix { $0 != "at" }
    let behind = words.dropFirst(named.count)
    guard behind.first == "at" else { return behind.isEmpty ? (named.count < 2 ? gpuClasses : []) + ["at"] : [] }
    return behind.count == 1 ? [] : parts(.offer, behind.dropFirst(2))
  }

  /// The words that may follow `words`, which are clauses of an order.
  func parts(_ form: OrderForm, _ words: ArraySlice<String>) -> [String] {
    let last = words.last ?? ""
    let before = words.dropLast().last.flatMap(OrderClause.init(word:))
    if last == "at", let bound = before?.bound { return [bound] }
    if ["of", "least", "most"].contains(last) || (before == .expires && ["in", "at"].contains(last)) { return [] }
    if last.hasSuffix(",") { return continuation(of: words.last { OrderClause(word: $0) != nil }) }
    if let clause = OrderClause(word: last), !clause.isFlag { return continuation(of: clause.word) }
    return OrderClause.allowed(in: form).filter { clause in
      !words.contains(clause.word) && !clause.conflicts(with: words, in: form)
        && (clause.companion.map { words.contains($0.word) } ?? true)
    }.map(\.word)
  }

  private func continuation(of word: String?) -> [String] {
    guard let clause = word.flatMap(OrderClause.init(word:)) else { return [] }
    return clause == .class ? gpuClasses + [OrderRequest.anyClass] : clause.continuation
  }
}
