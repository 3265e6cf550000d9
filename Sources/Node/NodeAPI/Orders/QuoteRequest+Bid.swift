extension QuoteRequest {
  /// Asks what a bid would cost with the given price limit, or with none.
  package init(for bid: OrderRequest, priceMicros: Int64?) {
    self.init(gpuClasses: bid.gpuClasses, gpus: bid.gpus)
    self.priceMicros = priceMicros
    durationMs = bid.durationMs
    startMs = bid.startMs
    endMs = bid.endMs
    withinMs = bid.withinMs
    minimumGpus = bid.minimumGpus
    allOrNone = bid.allOrNone
    split = bid.split
    apart = bid.apart
    requirements = bid.requirements
    partialMarket = bid.partialMarket
  }

  /// Asks what the `bid` command would buy, which includes chains.
  package init(withChainsFor bid: OrderRequest) {
    self.init(for: bid, priceMicros: bid.priceMicros)
    chains = true
  }
}

extension OrderRequest {
  package var namesTime: Bool { startMs != nil || endMs != nil || withinMs != nil }
}

extension QuoteDocument {
  /// The plan that the `bid` command follows: a bid that names no time is for the soonest hours.
  package func plan(for bid: OrderRequest) -> Plan {
    !bid.namesTime && bid.apart != true && soonest.gpus == bid.gpus ? soonest : cheapest
  }
}
