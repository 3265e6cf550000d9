import Market
import NodeAPI
import NodeCrypto
import Testing

@testable import APIFixtures

/// What holds for each attribute alike, from the words of a command to the order and back. A new one is tested here as
/// soon as it is defined.
@Suite("Every attribute")
struct AttributeTests {
  private static let demandable = Attribute.allCases.filter { $0.definition.demanded != nil }

  /// A part of an order that says something of the attribute.
  private func words(_ attribute: Attribute, isOther: Bool = false) -> String {
    switch attribute {
    case .region: isOther ? "in NA" : "in EU"
    case .interconnect: "interconnect \(isOther ? "pcie" : "nvlink")"
    case .driver: "driver \(isOther ? "5" : "4")"
    case .number(let number):
      switch number.definition.unit {
      case .plain: "\(attribute.name) \(isOther ? "5" : "4")"
      case .mebibytes: "\(attribute.name) \(isOther ? "5" : "4")mib"
      }
    }
  }

  private func offer(_ words: String) throws -> (request: OrderRequest, offer: Offer) {
    let request = try order("offer 8 h100-sxm-80g at 2.10 for 12h \(words)")
    guard case .offer(let offer) = try resolver.resolve(request) else { throw NotAnOrder() }
    return (request, offer)
  }

  private func bid(_ words: String) throws -> (request: OrderRequest, bid: Bid) {
    let request = try order("bid 8 h100-sxm-80g at 2.10 for 3h \(words)")
    guard case .bid(let bid) = try resolver.resolve(request) else { throw NotAnOrder() }
    return (request, bid)
  }

  private func amend(_ old: OrderBody, _ words: String) throws -> OrderBody {
    guard case .order(.amend(_, let draft)) = try parse("amend 3f2a \(words)") else { throw NotAnOrder() }
    return try resolver.resolve(draft.request(for: OrderDocument.Side(old.side)), of: old)
  }

  private func unmet(_ bid: Bid, by offer: Offer) -> Requirements.Demand? {
    bid.requirements.firstUnmet(
      by: offer.attributes, classVRAMMiB: 0, provider: NodeID(word0: 1, word1: 0, word2: 0, word3: 0),
      record: { PublicRecord() })
  }

  @Test("is sold: stated in an offer, kept by the market's rules, and echoed", arguments: Attribute.allCases)
  func sold(attribute: Attribute) throws {
    let (request, offer) = try offer(words(attribute))
    #expect(offer.attributes.stated == [attribute])
    try OrderRules.check(.offer(offer), placedAt: noon, genesis: genesis)
    let document = try #require(request.attributes)
    #expect(try NodeJSON.text(document).hasPrefix("{\"\(attribute.definition.field)\":"))
    var probing = request
    probing.attributes?.probed = [attribute.name]
    guard case .offer(let probed) = try resolver.resolve(probing) else { throw NotAnOrder() }
    #expect(probed.attributes.probed == [attribute])
    let echo = text().order(orderDocument { $0.attributes = probing.attributes })
    #expect(echo.contains(" (measured), open until"))
  }

  @Test("is demanded: met by an offer that states it, and by no other", arguments: demandable)
  func demanded(attribute: Attribute) throws {
    let (request, bid) = try bid(words(attribute))
    #expect(bid.requirements.demands.attributes == [attribute])
    try OrderRules.check(.bid(bid), placedAt: noon, genesis: genesis)
    #expect(try unmet(bid, by: offer(words(attribute)).offer) == nil)
    #expect(try unmet(bid, by: offer("").offer) == .attribute(attribute))
    let echo = text().order(orderDocument(side: .bid) { $0.requirements = request.requirements })
    #expect(echo != text().order(orderDocument(side: .bid)))
    if case .number(let number) = attribute {
      #expect(try NodeJSON.text(#require(request.requirements)).hasPrefix("{\"\(number.definition.demandField)\":"))
      let other = try offer(words(attribute, isOther: true)).offer
      #expect((unmet(bid, by: other) == nil) == (number.definition.bound == .least))
    }
  }

  @Test("is amended: changed, and taken out", arguments: Attribute.allCases)
  func amended(attribute: Attribute) throws {
    let (old, new) = (try offer(words(attribute)).offer, try offer(words(attribute, isOther: true)).offer)
    #expect(old != new)
    #expect(try amend(.offer(old), words(attribute, isOther: true)) == .offer(new))
    #expect(try amend(.offer(old), "without \(attribute.name)") == .offer(offer("").offer))
    guard Self.demandable.contains(attribute) else { return }
    let (before, after) = (try bid(words(attribute)).bid, try bid(words(attribute, isOther: true)).bid)
    #expect(try amend(.bid(before), words(attribute, isOther: true)) == .bid(after))
    #expect(try amend(.bid(before), "without \(attribute.name)") == .bid(bid("").bid))
  }

  @Test("is refused: with its name and what is allowed", arguments: Attribute.allCases)
  func refused(attribute: Attribute) throws {
    var (request, offer) = try offer(words(attribute))
    switch attribute {
    case .region: offer.attributes.region = "?"
    case .interconnect: offer.attributes.interconnect = "?"
    case .driver: offer.attributes.driver = "?"
    case .number(let number):
      request.attributes?[number] = 0
      let error = OrderError.field(attribute.definition.field, value: "0", allowed: "1 to 4294967295")
      #expect(throws: error) { try resolver.resolve(request) }
      return
    }
    #expect {
      try OrderRules.check(.offer(offer), placedAt: noon, genesis: genesis)
    } throws: {
      "\($0)".hasPrefix("\(attribute.name) is \"?\"; allowed: ")
    }
  }

  @Test("is explained: by its name for programs, and in words", arguments: demandable)
  func explained(attribute: Attribute) {
    let why = WhyDocument(
      order: orderDocument(side: .bid), counterOrders: 1, conditions: [.init(condition: attribute.name, ruledOut: 1)],
      matching: 0, bestCounterPriceMicros: nil, undecided: 0)
    #expect(text().why(why).contains("ruled out by \(attribute.definition.obstacle)"))
  }

  @Test("has a bit and names of its own, and a place in each order")
  func distinct() {
    let all = Attribute.allCases
    #expect(all.map(\.bit) == all.indices.map { 1 << UInt32($0) })
    #expect(Set(all.map(\.name)).count == all.count && Set(all.map(\.definition.field)).count == all.count)
    for order in [Attribute.inLineOrder, Attribute.inCheckingOrder] {
      #expect(order.count == all.count && Set(order) == Set(all))
    }
    var numbers = NumericValues()
    for number in NumericAttribute.allCases { numbers[number] = 1 }
    #expect(numbers.stated.map(\.attribute) == NumericAttribute.allCases)
  }
}
