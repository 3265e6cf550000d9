import Market
import NodeAPI
import Testing

@testable import APIFixtures

@Suite("Orders in words, with how they work and what they demand")
struct OrderTextTests {
  @Test("the time in force is echoed")
  func timeInForce() {
    let gtt = orderDocument {
      $0.timeInForce = "gtt"
      $0.expiryMs = noon + 6 * hour
    }
    #expect(text().order(gtt).contains("(12h), open until Mon 18:00:00; worth"))
    for state in [OrderDocument.State.open, .reserved, .filled, .cancelled] {
      let ioc = orderDocument(side: .bid) {
        $0.timeInForce = "ioc"
        $0.state = state
      }
      #expect(text().order(ioc).contains(", whatever is not filled at once is cancelled; costs"))
      #expect(!text().order(ioc).contains("open until"))
    }
    let fok = orderDocument(side: .bid) {
      $0.timeInForce = "fok"
      $0.minimumGpus = 8
      $0.allOrNone = true
    }
    #expect(text().order(fok).contains(", all 8 in one piece, filled completely at once, or not at all; costs"))
    let whole = orderDocument(side: .bid) {
      $0.minimumGpus = 2
      $0.allOrNone = true
    }
    #expect(text().order(whole).contains(", all 8 or none, split in pieces of 2 GPUs or more,"))
  }

  @Test("post-only and the pieces are echoed")
  func pieces() {
    let split = orderDocument(side: .bid) {
      $0.minimumGpus = 2
      $0.postOnly = true
    }
    #expect(
      text().order(split).contains(
        "Tue 00:00:00, split in pieces of 2 GPUs or more, post-only: waits in the book, open until"))
    for (isApart, words) in [(true, "possibly for different hours"), (false, "all for the same hours")] {
      let own = orderDocument(side: .bid) {
        $0.minimumGpus = 2
        $0.apart = isApart
      }
      #expect(text().order(own).contains("split in pieces of 2 GPUs or more, \(words), open until"))
    }
    let whole = orderDocument {
      $0.minimumGpus = 8
      $0.minimumMs = 12 * hour
      $0.allOrNone = true
    }
    #expect(text().order(whole).contains("(12h), all 8 for all of the 12h, or none, open until"))
  }

  @Test("every demand is echoed")
  func demands() {
    let order = orderDocument(side: .bid) {
      $0.gpuClasses = network.gpuClasses.map(\.id)
      var requirements = RequirementsDocument()
      requirements.regions = ["EU"]
      requirements.interconnect = "nvlink"
      requirements.maximumWattsPerGpu = 700
      requirements.maximumGco2PerKwh = 120
      requirements.minimumVramMib = 76_294
      requirements.probedOnly = true
      requirements.providers = [String(repeating: "ab", count: 32), String(repeating: "cd", count: 32)]
      requirements.excludedProviders = [String(repeating: "ef", count: 32)]
      requirements.minimumSettledTrades = 1
      requirements.maximumFailurePercent = 0
      $0.requirements = requirements
    }
    let shown = text().order(order)
    #expect(shown.contains("buy 8 x any class for 3h"))
    #expect(
      shown.contains(
        "in EU, VRAM at least 80 GB (76294 MiB), interconnect nvlink, at most 700 W per GPU, at most 120 gCO2/kWh, "
          + "measured, not declared, only from ababababab or cdcdcdcdcd, not from efefefefef, "
          + "providers with 1 settled trade or more, providers with a failure rate of at most 0%, open "))
  }

  @Test("what was measured is told from what is declared")
  func probed() {
    let order = orderDocument {
      var attributes = AttributesDocument()
      attributes.region = "EU-FR"
      attributes.vramMib = 81_920
      attributes.driver = "550.54"
      attributes.probed = ["vram", "driver"]
      $0.attributes = attributes
    }
    #expect(
      text().order(order).contains("in EU-FR, VRAM 81920 MiB (measured), driver 550.54 (measured), open until"))
  }

  @Test("an amend says whether the order kept its priority")
  func amended() {
    let plain = orderDocument()
    #expect(text().amended(orderDocument { $0.keptPriority = true }) == text().order(plain) + "\nIt kept its priority.")
    #expect(text().amended(orderDocument { $0.keptPriority = false }).contains("\nIt lost its priority, "))
  }

  @Test("a table of all orders shows the owner's record, one's own does not")
  func records() {
    let order = orderDocument { $0.ownerRecord = RecordDocument(settled: 3, failed: 1) }
    let all = text().orders([order], scope: .all)
    #expect(all.contains("TRADES") && !all.contains("failed"), "a lost race is no failure")
    #expect(!text().orders([order], scope: .mine).contains("TRADES"))
  }

  @Test("a table says how an order works")
  func details() {
    let offer = orderDocument {
      $0.timeInForce = "gtt"
      $0.postOnly = true
      $0.allOrNone = true
    }
    #expect(text().orders([offer], scope: .mine).hasSuffix("Tue 00:00:00  post-only, all or none"))
    let bid = orderDocument(side: .bid) { $0.timeInForce = "ioc" }
    #expect(text().orders([bid], scope: .mine).hasSuffix("ioc, split"))
    #expect(text().orders([orderDocument { $0.minimumGpus = 2 }], scope: .mine).hasSuffix("  pieces of 2"))
  }

  @Test("why has words for every condition")
  func conditions() {
    let names = [
      "gpu_class", "own_order", "price", "region", "vram", "interconnect", "watts", "co2", "probed", "provider",
      "record", "interruptible", "window", "gpus", "stale_owner", "already_tried", "later", "post_only",
    ]
    let document = WhyDocument(
      order: orderDocument(side: .bid), counterOrders: 18,
      conditions: names.map { .init(condition: $0, ruledOut: 1) }, matching: 0, bestCounterPriceMicros: nil,
      undecided: 0)
    let lines = text().why(document).split(separator: "\n").dropFirst(2).dropLast()
    #expect(
      lines.map { $0.replacing("1  ruled out by ", with: "") } == [
        "the GPU class", "being your own", "the price", "the region", "too little video memory", "the interconnect",
        "the power draw", "the carbon intensity", "attributes that are declared, not measured",
        "your list of providers", "the provider's public record",
        "firm against interruptible hours, or too short a notice", "the delivery window",
        "too few GPUs free for the whole duration, or the size of its pieces", "a silent owner",
        "a recent failed attempt",
        "being newer, so its owner must propose the trade", "being post-only",
      ])
  }
}
