import Market
import NodeAPI
import NodeCrypto
import Testing

@testable import APIFixtures

@Suite("The meaning of an order's request")
struct OrderResolverTests {
  @Test("an order is good till cancelled, may take, and a bid has one piece, when nothing is said")
  func defaults() throws {
    let offer = try resolvedOffer()
    #expect(offer.timeInForce == .goodTillCancelled && !offer.isPostOnly)
    #expect(offer.minimumGPUs == 1 && offer.minimumSlots == 1)
    #expect(offer.expiry == noon + 12 * hour)
    let bid = try resolvedBid()
    #expect(bid.timeInForce == .goodTillCancelled && !bid.isPostOnly)
    #expect(bid.minimumGPUs == 4 && bid.requirements.isEmpty)
    #expect(bid.expiry == noon + 21 * hour)
  }

  @Test("each time in force is resolved; gtt is an expiry")
  func timeInForce() throws {
    #expect(try resolvedBid { $0.timeInForce = "gtc" } == resolvedBid())
    #expect(try resolvedBid { $0.timeInForce = "ioc" }.timeInForce == .immediateOrCancel)
    let fok = try resolvedBid { $0.timeInForce = "fok" }
    #expect(fok.timeInForce == .fillOrKill && fok.minimumGPUs == 4)
    let gtt = try resolvedBid {
      $0.timeInForce = "gtt"
      $0.expiryMs = noon + hour
    }
    #expect(try gtt == resolvedBid { $0.expiryMs = noon + hour })
    #expect(gtt.timeInForce == .goodTillCancelled && gtt.expiry == noon + hour)
    #expect(try resolvedOffer { $0.postOnly = true }.isPostOnly)
  }

  @Test("all or none is all GPUs, and of an offer all of its window")
  func allOrNone() throws {
    for whole in [
      try resolvedOffer { $0.allOrNone = true }, try resolvedOffer { $0.timeInForce = "fok" },
      try resolvedOffer {
        $0.allOrNone = true
        $0.minimumGpus = 8
        $0.minimumMs = 12 * hour
      },
    ] {
      #expect(OrderBody.offer(whole).isAllOrNone)
      #expect(whole.minimumGPUs == 8 && whole.minimumSlots == 12 * 360)
    }
    #expect(try resolvedBid { $0.allOrNone = true }.minimumGPUs == 4)
    // A window that begins before a trade can be settled could never be sold as a whole.
    let fok = try resolvedOffer { $0.timeInForce = "fok" }
    #expect(genesis.start(of: fok.window.start) > noon + genesis.limits.proposalMilliseconds)
    let stated = try resolvedOffer {
      $0.allOrNone = true
      $0.startMs = noon + hour
    }
    #expect(genesis.start(of: stated.window.start) == noon + hour)
  }

  @Test("a bid is split into pieces of one GPU, or of as many as is said")
  func split() throws {
    #expect(try resolvedBid { $0.split = true }.minimumGPUs == 1)
    #expect(
      try resolvedBid {
        $0.split = true
        $0.minimumGpus = 2
      }.minimumGPUs == 2)
    #expect(try resolvedBid { $0.minimumGpus = 2 }.minimumGPUs == 2)
    #expect(try resolvedBid { $0.split = false }.minimumGPUs == 4)
    #expect(
      try resolvedBid {
        $0.split = true
        $0.apart = true
      } == resolvedBid { $0.split = true })
    for change in [{ $0.allOrNone = true }, { $0.timeInForce = "fok" }] as [(inout OrderRequest) -> Void] {
      let whole = try resolvedBid {
        change(&$0)
        $0.minimumGpus = 2
      }
      #expect(whole.isWhole && whole.minimumGPUs == 2 && OrderBody.bid(whole).isAllOrNone)
    }
  }

  private static let wholeOnly = "with all_or_none, because one trade must fill the whole order"
  private static let conflicts: [(OrderRequest, String)] = [
    (bidRequest { $0.timeInForce = "day" }, "time_in_force is \"day\"; allowed: gtc, gtt, ioc or fok"),
    (
      bidRequest { $0.timeInForce = "gtt" },
      "a gtt order needs expiry_ms"
    ),
    (
      bidRequest {
        $0.timeInForce = "ioc"
        $0.expiryMs = 5
      },
      "expiry_ms cannot be used with time_in_force \"ioc\"; use gtt"
    ),
    (
      offerRequest {
        $0.timeInForce = "ioc"
        $0.postOnly = true
      },
      "post_only cannot be used with time_in_force \"ioc\", which must trade immediately"
    ),
    (
      bidRequest {
        $0.timeInForce = "fok"
        $0.postOnly = true
      },
      "post_only cannot be used with time_in_force \"fok\", which must trade immediately"
    ),
    (
      bidRequest {
        $0.timeInForce = "fok"
        $0.allOrNone = false
      },
      "all_or_none cannot be false with time_in_force \"fok\", which is always all or none"
    ),
    (
      offerRequest {
        $0.allOrNone = true
        $0.minimumGpus = 2
      }, "minimum_gpus cannot be 2 \(wholeOnly)"
    ),
    (
      offerRequest {
        $0.allOrNone = true
        $0.minimumMs = hour
      }, "minimum_ms cannot be 3600000 \(wholeOnly)"
    ),
    (
      bidRequest {
        $0.split = false
        $0.minimumGpus = 2
      }, "minimum_gpus cannot be 2 when split is false, because the bid has only one piece"
    ),
    (bidRequest { $0.apart = true }, "apart can only be used with split"),
    (offerRequest { $0.apart = true }, "apart can only be used in a bid"),
    (offerRequest { $0.split = true }, "split can only be used in a bid"),
  ]

  @Test("fields that contradict each other are refused by name", arguments: conflicts)
  func refused(request: OrderRequest, expected: String) {
    #expect(APIFixtures.refusal { try resolver.resolve(request) } == expected)
  }

  // MARK: The machine and its provider

  private func refusal(ofDemand change: (inout RequirementsDocument) -> Void) -> String {
    var requirements = RequirementsDocument()
    change(&requirements)
    return APIFixtures.refusal { try resolvedBid { $0.requirements = requirements } }
  }

  @Test("a bid may accept all classes of the network")
  func anyClass() throws {
    #expect(try resolvedBid { $0.gpuClasses = ["any"] }.gpuClasses.count == genesis.gpuClasses.count)
    #expect(
      APIFixtures.refusal { try resolvedBid { $0.gpuClasses = ["any", "h100-sxm-80g"] } }
        == "\"any\" cannot be combined with other GPU classes")
    #expect(
      APIFixtures.refusal { try resolvedOffer { $0.gpuClasses = ["any"] } }.hasPrefix("GPU class is \"any\""))
  }

  @Test("every demand is kept")
  func demands() throws {
    var document = RequirementsDocument()
    document.minimumVramMib = 76_294
    document.probedOnly = true
    document.providers = ["77bc", nodes[0].hex.uppercased(), "77BC01"]
    document.minimumSettledTrades = 5
    document.maximumFailurePercent = 0
    let requirements = try resolvedBid { $0.requirements = document }.requirements
    #expect(requirements.numbers[.vram] == 76_294 && requirements.probedOnly)
    #expect(requirements.providers == [nodes[0], nodes[2]] && requirements.excludedProviders.isEmpty)
    #expect(requirements.minimumSettledTrades == 5 && requirements.maximumFailurePercent == 0)
  }

  @Test("a whole id names a node that is not known yet; digits only one that is")
  func providers() throws {
    let stranger = String(repeating: "ef", count: 32)
    var document = RequirementsDocument()
    document.excludedProviders = [stranger, "3f2a02"]
    let demands = try resolvedBid { $0.requirements = document }.requirements
    #expect(demands.excludedProviders.map(\.hex) == [nodes[1].hex, stranger])
    #expect(
      refusal { $0.providers = ["efef"] }
        == "providers: no known node's id starts with \"efef\"; check it, or give all 64 digits")
    #expect(
      refusal { $0.excludedProviders = ["3F2A"] }
        == "excluded_providers: \"3F2A\" matches 2 nodes (3f2a010000000000, 3f2a020000000000); give more digits")
    for name in ["3f2", "provider", ""] {
      #expect(
        refusal { $0.providers = [name] }
          == "providers is \"\(name)\"; allowed: node ids, or their first 4 or more hexadecimal digits")
    }
    let both = refusal {
      $0.providers = ["77bc"]
      $0.excludedProviders = ["aabb"]
    }
    #expect(both == "give either providers or excluded_providers, not both")
  }

  @Test("demands that are out of range are refused")
  func ranges() {
    #expect(
      refusal { $0.maximumFailurePercent = 101 } == "maximum_failure_percent is 101; allowed: 0 to 100")
    #expect(refusal { $0.minimumVramMib = 0 } == "minimum_vram_mib is 0; allowed: 1 to 4294967295")
    #expect(refusal { $0.minimumSettledTrades = -1 } == "minimum_settled_trades is -1; allowed: 1 to 4294967295")
  }

  @Test("an offer says which of its attributes were probed")
  func probed() throws {
    var document = AttributesDocument()
    document.region = "EU-FR"
    document.vramMib = 81_920
    document.probed = ["vram"]
    let attributes = try resolvedOffer { $0.attributes = document }.attributes
    #expect(attributes.numbers[.vram] == 81_920 && attributes.probed == [.number(.vram)])
    document.probed = ["region", "watts"]
    #expect(
      APIFixtures.refusal { try resolvedOffer { $0.attributes = document } }
        == "probed lists \"watts\", but the offer does not set that attribute")
    document.probed = ["vran"]
    #expect(
      APIFixtures.refusal { try resolvedOffer { $0.attributes = document } }
        == "probed is \"vran\" (did you mean vram?); allowed: region, interconnect, driver, watts, co2, vram")
  }

  @Test("a country means the same in an offer and in a bid, and an unknown region or interconnect is refused")
  func regions() throws {
    var machine = AttributesDocument()
    machine.region = "US"
    var demands = RequirementsDocument()
    demands.regions = ["UK", "NA-US", "US"]
    #expect(try resolvedOffer { $0.attributes = machine }.attributes.region == "NA-US")
    #expect(try resolvedBid { $0.requirements = demands }.requirements.regions == ["EU-GB", "NA-US"])
    #expect(
      refusal { $0.regions = ["ZZ"] } == "region is \"ZZ\"; allowed: a continent or a country: EU, FR or EU-FR")
    #expect(refusal { $0.interconnect = "nvlnk" }.hasPrefix("interconnect is \"nvlnk\"; allowed: pcie, nvlink, "))
  }

  // MARK: Quote and depth

  @Test("a quote without a price is of a bid at the highest price")
  func quote() throws {
    var request = QuoteRequest(gpuClasses: ["h100-sxm-80g"], gpus: 4)
    request.durationMs = 3 * hour
    request.withinMs = 24 * hour
    var expected = try resolvedBid()
    let tick = genesis.limits.priceTickMicros
    expected.price = Price(micros: genesis.limits.priceMicros / tick * tick)
    #expect(try resolver.resolve(request) == expected)
    request.priceMicros = 2_400_000
    #expect(try resolver.resolve(request) == resolvedBid())
    request.split = true
    #expect(try resolver.resolve(request).minimumGPUs == 1)
  }
}
