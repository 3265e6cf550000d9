import Market
import NodeAPI
import Testing

@testable import APIFixtures

@Suite("The grammar of amend and quote")
struct AmendGrammarTests {
  private func amend(_ words: String, of side: OrderDocument.Side) throws -> AmendRequest {
    guard case .order(.amend("3f2a", let draft)) = try parse("amend 3F2A \(words)") else { throw NotAnOrder() }
    return try draft.request(for: side)
  }

  private func expect(_ words: String, of side: OrderDocument.Side, _ change: (inout AmendRequest) -> Void) throws {
    var expected = AmendRequest()
    change(&expected)
    #expect(try amend(words, of: side) == expected, "\(words)")
  }

  /// The text of an amend's error.
  private func message(_ words: String, of side: OrderDocument.Side = .bid) -> String {
    do {
      return "understood: \(try amend(words, of: side))"
    } catch {
      return "\(error)"
    }
  }

  @Test("an amend states only what changes, on either side")
  func common() throws {
    for side in OrderDocument.Side.knownCases {
      try expect("gpus 2", of: side) { $0.gpus = 2 }
      try expect("at 2.30 USD", of: side) { $0.priceMicros = 2_300_000 }
      try expect("gpus 2 at $2.30 for 6h from 14:00", of: side) {
        $0.gpus = 2
        $0.priceMicros = 2_300_000
        $0.durationMs = 6 * hour
        $0.withinMs = side == .bid ? 6 * hour : nil
        $0.startMs = noon + 2 * hour
      }
      try expect("expires in 6h", of: side) { $0.expiryMs = noon + 6 * hour }
      try expect("gtc", of: side) { $0.timeInForce = "gtc" }
      try expect("post-only", of: side) { $0.postOnly = true }
      try expect("without post-only", of: side) { $0.postOnly = false }
      try expect("all-or-none", of: side) { $0.allOrNone = true }
      try expect("in pieces of 2", of: side) { $0.minimumGpus = 2 }
      try expect("without region, watts,co2", of: side) { $0.remove = ["region", "watts", "co2"] }
    }
  }

  @Test("clauses that only an offer has")
  func offer() throws {
    try expect("until 18:00 lease at least 1h", of: .offer) {
      $0.endMs = noon + 6 * hour
      $0.minimumMs = hour
    }
    try expect("in EU-FR driver 550.54 vram 80gib watts 600", of: .offer) {
      var attributes = AttributesDocument()
      attributes.region = "EU-FR"
      attributes.driver = "550.54"
      attributes.vramMib = 81_920
      attributes.wattsPerGpu = 600
      $0.attributes = attributes
    }
  }

  @Test("clauses that only a bid has")
  func bid() throws {
    try expect("within 24h", of: .bid) { $0.withinMs = 24 * hour }
    try expect("by 18:00 split", of: .bid) {
      $0.endMs = noon + 6 * hour
      $0.split = true
      $0.apart = false
    }
    try expect("split apart", of: .bid) {
      $0.split = true
      $0.apart = true
    }
    try expect("class h100-sxm-80g,h200-sxm-141g co-located", of: .bid) {
      $0.gpuClasses = ["h100-sxm-80g", "h200-sxm-141g"]
      $0.split = false
    }
    try expect("class any without not-providers,probed", of: .bid) {
      $0.gpuClasses = ["any"]
      $0.remove = ["probed", "excluded_providers"]
    }
    try expect("in EU,NA watts at most 600 providers 3f2a failures at most 5%", of: .bid) {
      var requirements = RequirementsDocument()
      requirements.regions = ["EU", "NA"]
      requirements.maximumWattsPerGpu = 600
      requirements.providers = ["3f2a"]
      requirements.maximumFailurePercent = 5
      $0.requirements = requirements
    }
  }

  @Test("clauses that the order's side cannot have are refused by name")
  func wrongSide() {
    #expect(
      message("gpus 2 within 24h", of: .offer).hasPrefix(
        "\"within\" cannot be used in an amendment to an offer; allowed here: gpus, at, for, from, until, through, in, "
      )
    )
    #expect(
      message("lease 1h", of: .bid).hasPrefix(
        "\"lease\" cannot be used in an amendment to a bid; allowed here: gpus, class, at, for, "))
    #expect(
      message("without measured", of: .offer)
        == "\"without measured\" cannot be used in an amendment to an offer, which has no such setting")
    #expect(
      message("without driver", of: .bid)
        == "\"without driver\" cannot be used in an amendment to a bid, which has no such setting")
    #expect(message("in EU,NA", of: .offer) == "an offer can have only one region")
  }

  @Test(
    "errors name the word",
    arguments: [
      ("", "amend needs at least one change; usage: amend ORDER "),
      ("4", "\"4\" is not understood; `help amend` lists what is allowed"),
      ("ioc", "\"ioc\" cannot be used in an amendment: an open order cannot become immediate. Use gtc "),
      ("gtc expires in 1h", "\"gtc\" and \"expires\" both set how long the order stays open; use only one of them"),
      ("gtc expires in 1h", "\"gtc\" and \"expires\" both set how long the order stays open"),
      ("providers 3f2a not-providers 77bc", "\"providers\" and \"not-providers\" both set which"),
      ("watts 600 without watts", "\"watts\" and \"without watts\" cannot be used together: "),
      ("post-only without post-only", "\"post-only\" and \"without post-only\" cannot be used together: "),
      ("in EU without region", "\"in\" and \"without region\" cannot be used together: "),
      ("without wats", "\"wats\" is not understood; did you mean watts? allowed here: region, vram, "),
      ("without price", "\"price\" is not understood; allowed here: region, vram, "),
      ("gpus 0", "the number of GPUs is \"0\"; allowed: a whole number from 1"),
      ("from +3h until +2h", "the end is \"+2h\"; allowed: a time after the start"),
    ])
  func errors(words: String, expected: String) {
    #expect(message(words).hasPrefix(expected), "\(message(words))")
  }

  // MARK: Quote

  private func quote(_ words: String) throws -> QuoteRequest {
    try NodeJSON.decode(from: apiRequest("quote \(words)").body ?? [])
  }

  @Test("a quote reads as a bid; its price may be left out")
  func quotes() throws {
    var expected = QuoteRequest(gpuClasses: ["h100-sxm-80g"], gpus: 4)
    expected.chains = true
    expected.durationMs = 3 * hour
    expected.withinMs = 24 * hour
    #expect(try quote("4 h100-sxm-80g for 3h within 24h") == expected)
    expected.priceMicros = 2_400_000
    #expect(try quote("4 x H100-sxm-80g at $2.40 for 3h within 24h") == expected)
    expected.split = true
    expected.minimumGpus = 2
    expected.gpuClasses = ["any"]
    var requirements = RequirementsDocument()
    requirements.regions = ["EU"]
    requirements.minimumVramMib = 76_294
    expected.requirements = requirements
    #expect(try quote("4 any at 2.40 for 3h within 24h split pieces of 2 in EU vram 80g") == expected)
    expected.apart = true
    #expect(try quote("4 any at 2.40 for 3h within 24h split apart pieces of 2 in EU vram 80g") == expected)
  }

  @Test(
    "a quote places nothing, so it has no time in force",
    arguments: ["ioc", "fok", "gtc", "post-only", "expires in 1h"])
  func placesNothing(words: String) {
    let name = words.split(separator: " ")[0]
    #expect(
      APIFixtures.message("quote 4 h100-sxm-80g for 3h \(words)")
        == "\"\(name)\" cannot be used in a quote, because a quote places no order")
  }

  @Test(
    "a quote has the errors of a bid",
    arguments: [
      ("4 h100-sxm-80g", "quote needs \"for DURATION\" or \"until TIME\"; usage: quote GPUS CLASS"),
      ("4 h100-sxm-80 for 3h", "unknown GPU class \"h100-sxm-80\"; did you mean h100-sxm-80g?"),
      ("4 h100-sxm-80g co-located split for 3h", "\"co-located\" and \"split\" both set "),
      ("4 h100-sxm-80g lease at least 1h", "\"lease\" is not understood; `help quote` lists what is allowed"),
    ])
  func quoteErrors(words: String, expected: String) {
    #expect(APIFixtures.message("quote \(words)").hasPrefix(expected))
  }

  @Test(
    "a depth's errors",
    arguments: [
      ("", "expected a GPU class after \"depth\""), ("h300", "unknown GPU class \"h300\""),
      ("h100-sxm-80g within 2h", "\"within\" is not understood; allowed here: for, gpus"),
      ("h100-sxm-80g for 2h for 3h", "\"for\" is given twice"),
    ])
  func depthErrors(words: String, expected: String) {
    #expect(APIFixtures.message("depth \(words)").hasPrefix(expected))
  }
}
