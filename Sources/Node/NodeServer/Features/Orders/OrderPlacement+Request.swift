import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// What a bid asks of machines beyond its signed terms.
extension OrderFeature {
  func placement(for request: OrderRequest) async throws(OrderError) -> OrderPlacement {
    var placement = OrderPlacement()
    placement.allowsPartialMarket = request.acceptsPartialMarket
    if let count = request.machines {
      guard (1...OrderRequest.maximumMachines).contains(count) else {
        throw .field("machines", value: "\(count)", allowed: "1 to \(OrderRequest.maximumMachines)")
      }
      placement.leases = Int(count)
    }
    if let extended = request.extends.flatMap({ TradeID(hex: $0) }) {
      placement.preferredOffers = await leases.offers(ofGroupWith: extended)
    }
    return placement
  }
}

extension OrderRequest {
  /// Whether the order is decided by the book as it is now: it trades at once or never, or it is limited to the
  /// providers whose machines qualify now. Any other order can rest until the node has caught up.
  var dependsOnPresentBook: Bool {
    let isImmediate = timeInForce == "ioc" || timeInForce == "fok"
    // Invalid figures are refused later, with their reason.
    let demand = try? MachineDemand(requirements)
    return isImmediate || demand?.isEmpty == false
  }

  /// Whether the order may trade before the book is whole. The rest of the market has nothing for an extension.
  var acceptsPartialMarket: Bool {
    let isExtension = extends != nil && extends != Self.newMachine && requirements?.providers?.count == 1
    return partialMarket || isExtension
  }
}

extension LeaseRuntime {
  /// The offers that sold a rented lease and the other leases of its group.
  fileprivate func offers(ofGroupWith trade: TradeID) -> [OrderID] {
    guard let lease = core.lease(trade) else { return [] }
    guard let group = lease.record.setup?.setup.group, !group.isEmpty else { return [lease.sale.terms.offer] }
    let members = core.leases.filter { other in
      other.sale.terms.end == lease.sale.terms.end && other.record.setup?.setup.group == group
    }
    return members.map(\.sale.terms.offer)
  }
}

extension OrderBody {
  /// The all-or-none bid for several leases, each of which is what this bid buys.
  func repeated(_ count: Int, limits: GenesisLimits) throws(OrderError) -> OrderBody {
    guard count > 1 else { return self }
    guard case .bid(var bid) = self, bid.timeInForce == .fillOrKill, bid.minimumGPUs == bid.gpus,
      bid.requirements.providers.count == 1
    else {
      throw .field(
        "machines", value: "\(count)", allowed: "1, unless the bid is fok, names one provider and is not split")
    }
    let total = Int64(bid.gpus) * Int64(count)
    guard total <= limits.gpusPerOrder else {
      throw .field("gpus times machines", value: "\(total)", allowed: "at most \(limits.gpusPerOrder)")
    }
    bid.gpus = Int32(total)
    bid.isWhole = true
    return .bid(bid)
  }
}
