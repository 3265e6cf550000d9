import Market
import NodeAPI
import Testing

@testable import APIFixtures

@Suite("The meaning of an amend")
struct AmendResolverTests {
  private func amended(_ old: Bid, _ change: (inout AmendRequest) -> Void) throws -> Bid {
    var request = AmendRequest()
    change(&request)
    guard case .bid(let bid) = try resolver.resolve(request, of: .bid(old)) else { throw OtherSide() }
    return bid
  }

  private func amended(_ old: Offer, _ change: (inout AmendRequest) -> Void) throws -> Offer {
    var request = AmendRequest()
    change(&request)
    guard case .offer(let offer) = try resolver.resolve(request, of: .offer(old)) else { throw OtherSide() }
    return offer
  }

  private func isReduction(_ new: Bid, of old: Bid) -> Bool { OrderBody.bid(new).isReduction(of: .bid(old)) }

  @Test("what is not stated stays")
  func rest() throws {
    let old = try resolvedBid {
      $0.expiryMs = noon + hour
      $0.postOnly = true
      var requirements = RequirementsDocument()
      requirements.regions = ["EU"]
      requirements.maximumWattsPerGpu = 700
      $0.requirements = requirements
    }
    var expected = old
    expected.price = Price(micros: 2_500_000)
    #expect(try amended(old) { $0.priceMicros = 2_500_000 } == expected)
    let demand = try amended(old) {
      var requirements = RequirementsDocument()
      requirements.maximumWattsPerGpu = 600
      $0.requirements = requirements
    }
    #expect(demand.requirements.numbers[.watts] == 600 && demand.requirements.regions == ["EU"])
    #expect(demand.expiry == old.expiry && demand.isPostOnly)
  }

  @Test("fewer GPUs and an earlier expiry only reduce an order")
  func reductions() throws {
    let bid = try resolvedBid()
    let fewer = try amended(bid) { $0.gpus = 2 }
    #expect(fewer.gpus == 2 && fewer.minimumGPUs == 2 && isReduction(fewer, of: bid))
    let earlier = try amended(bid) { $0.expiryMs = noon + hour }
    #expect(earlier.expiry == noon + hour && isReduction(earlier, of: bid))
    let narrower = try amended(bid) { $0.withinMs = 12 * hour }
    #expect(narrower.expiry == noon + 9 * hour && isReduction(narrower, of: bid))
    let offer = try resolvedOffer { $0.allOrNone = true }
    let shorter = try amended(offer) { $0.durationMs = 6 * hour }
    #expect(OrderBody.offer(shorter).isAllOrNone && shorter.expiry == genesis.start(of: shorter.window.end))
    #expect(OrderBody.offer(shorter).isReduction(of: .offer(offer)))
  }

  @Test("more GPUs, another price or duration are no reduction, and a bid in one piece stays in one piece")
  func growth() throws {
    let bid = try resolvedBid()
    let more = try amended(bid) { $0.gpus = 6 }
    #expect(more.minimumGPUs == 6 && !isReduction(more, of: bid))
    #expect(try !isReduction(amended(bid) { $0.priceMicros = 1 }, of: bid))
    #expect(try !isReduction(amended(bid) { $0.durationMs = 2 * hour }, of: bid))
    let split = try resolvedBid { $0.minimumGpus = 2 }
    #expect(try amended(split) { $0.gpus = 6 }.minimumGPUs == 2)
    #expect(try amended(split) { $0.gpus = 1 }.minimumGPUs == 1)
    let offer = try resolvedOffer { $0.minimumGpus = 8 }
    #expect(try amended(offer) { $0.gpus = 16 }.minimumGPUs == 8)
  }

  @Test("the window changes where it is stated")
  func window() throws {
    let offer = try resolvedOffer()
    let later = try amended(offer) { $0.startMs = noon + hour }
    #expect(later.window.end == offer.window.end && later.window.count == 11 * 360)
    let longer = try amended(offer) { $0.endMs = noon + 24 * hour }
    #expect(longer.window.count == 24 * 360 && longer.expiry == noon + 24 * hour)
    let gtt = try resolvedOffer { $0.expiryMs = noon + hour }
    #expect(try amended(gtt) { $0.endMs = noon + 24 * hour }.expiry == noon + hour)
    #expect(try amended(gtt) { $0.timeInForce = "gtc" }.expiry == noon + 12 * hour)
    let bid = try resolvedBid()
    #expect(try amended(bid) { $0.endMs = noon + 6 * hour }.window.count == 6 * 360)
    #expect(
      refusal { try amended(offer) { $0.endMs = noon } }
        == "end is at the start; allowed: at least 10s after it")
  }

  @Test("pieces, classes and post-only change where they are stated")
  func flags() throws {
    let bid = try resolvedBid()
    #expect(try amended(bid) { $0.split = true }.minimumGPUs == 1)
    #expect(try amended(bid) { $0.gpuClasses = ["any"] }.gpuClasses.count == genesis.gpuClasses.count)
    #expect(try amended(bid) { $0.postOnly = true }.isPostOnly)
    let split = try resolvedBid { $0.split = true }
    #expect(try amended(split) { $0.allOrNone = true }.minimumGPUs == 4)
    #expect(try amended(split) { $0.split = false }.minimumGPUs == 4)
    let wholeBid = try amended(split) {
      $0.allOrNone = true
      $0.split = true
    }
    #expect(wholeBid.isWhole && wholeBid.minimumGPUs == 1)
    #expect(try amended(wholeBid) { $0.gpus = 6 }.isWhole)
    #expect(try amended(wholeBid) { $0.gpus = 1 }.isWhole == false)
    #expect(try amended(wholeBid) { $0.allOrNone = false }.isWhole == false)
    #expect(try amended(split) { $0.apart = true } == split, "the order itself does not say it")
    #expect(refusal { try amended(bid) { $0.apart = true } }.hasPrefix("apart can only be used with split"))
    let offer = try resolvedOffer { $0.postOnly = true }
    #expect(try !amended(offer) { $0.postOnly = false }.isPostOnly)
    let whole = try amended(offer) { $0.allOrNone = true }
    #expect(OrderBody.offer(whole).isAllOrNone)
    #expect(try amended(whole) { $0.allOrNone = false }.minimumSlots == 1)
    #expect(try amended(whole) { $0.minimumMs = hour }.minimumGPUs == 8)
  }

  @Test("what is named in remove is said and demanded no longer")
  func removals() throws {
    let bid = try resolvedBid {
      var requirements = RequirementsDocument()
      requirements.regions = ["EU"]
      requirements.interconnect = "nvlink"
      requirements.minimumVramMib = 1
      requirements.maximumWattsPerGpu = 1
      requirements.maximumGco2PerKwh = 1
      requirements.probedOnly = true
      requirements.providers = ["77bc"]
      requirements.minimumSettledTrades = 1
      requirements.maximumFailurePercent = 1
      $0.requirements = requirements
    }
    let ofBids = ["region", "vram", "interconnect", "watts", "co2", "probed", "providers", "trades", "failures"]
    #expect(try amended(bid) { $0.remove = ofBids }.requirements.isEmpty)
    let others = try amended(bid) {
      var requirements = RequirementsDocument()
      requirements.excludedProviders = ["aabb"]
      $0.requirements = requirements
    }
    #expect(others.requirements.providers.isEmpty && others.requirements.excludedProviders == [nodes[3]])
    #expect(try amended(others) { $0.remove = ["excluded_providers"] }.requirements.excludedProviders.isEmpty)

    let offer = try resolvedOffer {
      var attributes = AttributesDocument()
      attributes.region = "EU-FR"
      attributes.driver = "1"
      attributes.vramMib = 5
      attributes.probed = ["driver", "vram"]
      $0.attributes = attributes
    }
    let rest = try amended(offer) { $0.remove = ["region", "driver"] }.attributes
    #expect(rest.stated == [.number(.vram)] && rest.probed == [.number(.vram)])
    let restated = try amended(offer) {
      var attributes = AttributesDocument()
      attributes.vramMib = 6
      $0.attributes = attributes
    }
    #expect(restated.attributes.numbers[.vram] == 6 && restated.attributes.probed == [.driver])
  }

  private static let immediate = "cancel it and place a new one"
  private static let refusals: [(String, @Sendable (inout AmendRequest) -> Void)] = [
    ("the amendment changes nothing; give at least one field to change", { _ in }),
    ("an open order cannot be changed to ioc; \(immediate)", { $0.timeInForce = "ioc" }),
    ("an open order cannot be changed to fok; \(immediate)", { $0.timeInForce = "fok" }),
    ("a gtt order needs expiry_ms", { $0.timeInForce = "gtt" }),
    ("attributes and minimum_ms can only be amended on an offer", { $0.minimumMs = 1 }),
    (
      "give either within_ms or end_ms, not both",
      {
        $0.withinMs = 1
        $0.endMs = 1
      }
    ),
    (
      "remove is \"driver\"; allowed: region, vram, interconnect, watts, co2, probed, providers, excluded_providers, "
        + "trades, failures", { $0.remove = ["driver"] }
    ),
    (
      "the amendment both sets and removes \"watts\"",
      {
        $0.remove = ["watts"]
        var requirements = RequirementsDocument()
        requirements.maximumWattsPerGpu = 1
        $0.requirements = requirements
      }
    ),
    ("gpus is 0; allowed: 1 to 4096", { $0.gpus = 0 }),
  ]

  @Test("what cannot be amended is refused by name", arguments: refusals.indices)
  func refused(index: Int) throws {
    let (expected, change) = Self.refusals[index]
    let bid = try resolvedBid()
    #expect(refusal { try amended(bid, change) } == expected)
  }

  @Test("an immediate order cannot be amended, and an offer has no demands")
  func notAmendable() throws {
    let ioc = try resolvedBid { $0.timeInForce = "ioc" }
    #expect(
      refusal { try amended(ioc) { $0.gpus = 1 } }
        == "an immediate order (ioc or fok) cannot be amended")
    let offer = try resolvedOffer()
    #expect(
      refusal { try amended(offer) { $0.split = true } }
        == "gpu_classes, within_ms, split, apart and requirements can only be amended on a bid"
    )
  }
}
