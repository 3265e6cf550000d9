import Market
import NodeAPI
import NodeCrypto
import Testing

@Suite("Demanding a driver")
struct DriverDemandTests {
  private func node(_ number: UInt64) -> NodeID { NodeID(word0: 0, word1: 0, word2: 0, word3: number) }

  private func listing(_ number: UInt64, _ words: String, meetsOtherDemands: Bool = true) throws -> DriverDemand.Listing
  {
    guard case .offer(let offer) = try resolver.resolve(order("offer 8 h100-sxm-80g for 12h \(words)")) else {
      throw NotAnOrder()
    }
    return DriverDemand.Listing(provider: node(number), offer: offer, meetsOtherDemands: meetsOtherDemands)
  }

  private func providers(_ words: String, among listings: [DriverDemand.Listing]) throws -> [NodeID] {
    let request = try order("bid 1 h100-sxm-80g at 2 for 1h \(words)")
    guard case .bid(let bid) = try resolver.resolve(request) else { throw NotAnOrder() }
    let demand = try DriverDemand(#require(request.requirements?.minimumDriver))
    return try demand.applied(to: bid, among: listings).requirements.providers
  }

  @Test("versions are compared by their numbers")
  func versions() throws {
    let versions = try ["6.8.5", "570", "570.9", "570.86.15", "570.124", "1000"].map { try #require(DriverVersion($0)) }
    #expect(versions.reversed().sorted() == versions && DriverVersion("570.0") == DriverVersion("570"))
    #expect(["", "570.", "r570", "-1", "+5", "99999999999"].allSatisfy { DriverVersion($0) == nil })
  }

  @Test("only providers whose offers for that time all state a sufficient driver remain")
  func narrowing() throws {
    let listings = [
      try listing(1, "at 2 driver 570.86.15"), try listing(2, "at 1 driver 550.54"), try listing(3, "at 1"),
      try listing(4, "at 1 driver 580"), try listing(4, "at 3 driver 535"),
      try listing(5, "at 1 driver 580", meetsOtherDemands: false),
      try listing(6, "at 2 driver 570"), try listing(6, "at 2 driver 535 from +30h"),
    ]
    #expect(try providers("driver at least 570", among: listings) == [node(1), node(6)])
    for words in ["driver 590", "driver 570 probed", "driver new"] {
      #expect(throws: OrderError.self) { try providers(words, among: listings) }
    }
  }

  @Test("of more providers than a bid can name, the cheapest are taken")
  func many() throws {
    let listings = try (1...20).map { try listing($0, "at \(30 - $0) driver 570") }
    #expect(try providers("driver 570", among: listings) == (5...20).map(node))
  }

  @Test("an amend cannot add the demand")
  func amending() throws {
    let bid = try resolver.resolve(order("bid 1 h100-sxm-80g at 2 for 1h"))
    var request = AmendRequest()
    request.requirements = try order("bid 1 h100-sxm-80g at 2 for 1h driver 570").requirements
    #expect(throws: OrderError.self) { try resolver.resolve(request, of: bid) }
  }

  @Test("templates are pinned, and know where they do not run")
  func templates() {
    func gpu(_ vendor: String, _ model: String) -> NetworkDocument.GPUClassDocument {
      .init(id: "", vendor: vendor, model: model, interface: "", vramMib: 1, boardPowerWatts: 1)
    }
    #expect(LeaseTemplate.allCases.allSatisfy { !$0.image.contains("latest") && !$0.supports(gpu("AMD", "MI300X")) })
    #expect(LeaseTemplate.allCases.filter { !$0.supports(gpu("NVIDIA", "V100")) } == [.vllm])
    #expect(LeaseTemplate.cuda.warning(aboutDriver: "570.26") == nil)
    #expect(LeaseTemplate.cuda.warning(aboutDriver: "565.77")?.contains("this machine has 565.77") == true)
  }
}
