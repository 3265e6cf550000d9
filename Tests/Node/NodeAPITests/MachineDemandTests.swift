import Market
import NodeAPI
import NodeCrypto
import Testing
import WorkerProtocol

@testable import APIFixtures

@Suite("Requiring figures of a machine")
struct MachineDemandTests {
  private func node(_ number: UInt64) -> NodeID { NodeID(word0: 0, word1: 0, word2: 0, word3: number) }

  private func listing(
    _ number: UInt64, _ words: String, _ machine: MachineDocument? = nil, gpus: Int = 8, meetsOtherDemands: Bool = true
  ) throws -> OfferListing {
    guard case .offer(let offer) = try resolver.resolve(order("offer \(gpus) h100-sxm-80g for 12h \(words)")) else {
      throw NotAnOrder()
    }
    return OfferListing(provider: node(number), offer: offer, perGPU: machine, meetsOtherDemands: meetsOtherDemands)
  }

  private func bid(_ words: String, gpus: Int = 1, among listings: [OfferListing]) throws -> Bid {
    let request = try order("bid \(gpus) h100-sxm-80g at 2 for 1h \(words)")
    guard case .bid(let bid) = try resolver.resolve(request) else { throw NotAnOrder() }
    return try MachineDemand(request.requirements).applied(to: bid, among: listings)
  }

  private func providers(_ words: String, gpus: Int = 1, among listings: [OfferListing]) throws -> [NodeID] {
    try bid(words, gpus: gpus, among: listings).requirements.providers
  }

  @Test("a line's figures become the request's fields")
  func grammar() throws {
    let line = "bid 2 h100-sxm-80g at 2 for 1h cores 16 ram at least 64g disk 2t bandwidth at least 10gbit cuda 12.8"
    var expected = RequirementsDocument()
    expected.minimumCores = 16
    expected.minimumMemoryMib = 61_036
    expected.minimumDiskMib = 1_907_349
    expected.minimumDownloadMbps = 10_000
    expected.minimumCuda = "12.8"
    #expect(try order(line).requirements == expected)
    #expect(message("offer 1 h100-sxm-80g at 2 for 1h ram 64g").contains("your node's profile"))
  }

  @Test(
    "a value without a meaning is refused", arguments: ["ram 64x", "disk 0g", "cores 1.5", "bandwidth 1g", "cuda new"])
  func badValue(words: String) {
    #expect(message("bid 1 h100-sxm-80g at 2 for 1h \(words)").contains("; allowed: "))
  }

  @Test("a request's figure out of range is refused", arguments: [0, -1, Int64.max])
  func badField(cores: Int64) {
    var requirements = RequirementsDocument()
    requirements.minimumCores = cores
    #expect(refusal { try MachineDemand(requirements) }.hasPrefix("minimum_cores is \(cores)"))
  }

  @Test("cores, memory and disk count for the whole lease, and for the smallest piece of a split bid")
  func wholeLease() throws {
    let listings = [
      try listing(1, "at 1", machineDocument(gigabytes: 32)), try listing(2, "at 2", machineDocument(gigabytes: 128)),
      try listing(3, "at 1"),
    ]
    #expect(try providers("ram 64g", among: listings) == [node(2)])
    #expect(try providers("ram 64g cores 16 disk 500g", gpus: 2, among: listings) == [node(1), node(2)])
    #expect(try providers("ram 64g split", gpus: 4, among: listings) == [node(2)])
    #expect(try providers("ram 64g pieces of 2", gpus: 4, among: listings) == [node(1), node(2)])
  }

  @Test("with probed only measured figures count, and the profile's driver takes precedence over the offer's")
  func measured() throws {
    let declared = machineDocument { $0.measured = [.cores] }
    let old = machineDocument { $0.driver = "535" }
    let listings = [try listing(1, "at 1 driver 580", declared), try listing(2, "at 1 driver 580", old)]
    #expect(try providers("ram 64g", among: listings) == [node(1), node(2)])
    #expect(try providers("ram 64g probed", among: listings) == [node(2)])
    #expect(try providers("driver 570", among: listings) == [node(1)])
  }

  @Test(
    "a refusal says what is missing",
    arguments: [
      (
        "ram 200g",
        "at least 200 GB RAM, but no provider qualifies: the best on offer is 128 GB RAM (unknown for 1 offer)"
      ),
      ("vram-speed 0.5", "at least 0.5 GB/s VRAM speed, but no provider qualifies: no offer states its VRAM speed"),
      ("cuda 12.8", "no offer states its CUDA version"),
      ("ram 100g bandwidth 500", "no single machine meets all the requirements"),
      ("bandwidth 500 probed", "the offers with enough bandwidth have declared it, not measured it"),
    ])
  func reasons(words: String, reason: String) throws {
    let listings = [
      try listing(1, "at 1", machineDocument { $0.downloadMbps = 1000 }),
      try listing(2, "at 1", machineDocument(gigabytes: 128)), try listing(3, "at 1"),
    ]
    let text = refusal { try providers(words, among: listings) }
    #expect(text.contains(reason), "\(text)")
  }

  @Test("a provider whose machines are smaller than the lease is left out, even if nothing is required")
  func oneMachine() throws {
    let small = try listing(1, "at 1", machineDocument { $0.largestMachineGpus = 4 })
    let listings = [small, try listing(2, "at 2")]
    #expect(try bid("", gpus: 4, among: listings).requirements.isEmpty)
    let large = try bid("", gpus: 8, among: listings).requirements
    #expect(large.excludedProviders == [node(1)] && large.providers.isEmpty)
    #expect(refusal { try bid("ram 1g", gpus: 8, among: [small]) }.contains("the largest machine has 4 GPUs"))
    let many = try (3...20).map { try listing($0, "at 1", machineDocument { $0.largestMachineGpus = 4 }) }
    #expect(try providers("", gpus: 8, among: listings + many) == [node(2)])
  }

  @Test("cheap offers with too few GPUs do not crowd out a provider that can fill the bid")
  func crowding() throws {
    let small = try (1...16).map { try listing($0, "at 1", machineDocument(), gpus: 1) }
    #expect(
      try providers("ram 1g", gpus: 8, among: small + [listing(17, "at 2", machineDocument())]).contains(node(17)))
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

  @Test("an amend to fewer GPUs is doubted unless it requires the figures again")
  func amending() throws {
    let old = try bid("ram 256g", gpus: 4, among: [listing(1, "at 1", machineDocument())])
    var request = AmendRequest()
    request.gpus = 1
    guard case .bid(let new) = try resolver.resolve(request, of: .bid(old)) else { throw NotAnOrder() }
    #expect(MachineDemand().warning(aboutAmending: old, to: new)?.contains("smaller machine") == true)
    #expect(MachineDemand().warning(aboutAmending: new, to: old) == nil)
    #expect(try #require(MachineDemand(.memory, atLeast: "64g")).warning(aboutAmending: old, to: new) == nil)
  }

  @Test("templates are pinned, and know where they do not run")
  func templates() {
    func gpu(_ vendor: String, _ model: String) -> NetworkDocument.GPUClassDocument {
      .init(id: "", vendor: vendor, model: model, interface: "", vramMib: 1, boardPowerWatts: 1)
    }
    let software = SoftwareTable()
    let images = StockImage.allCases.map { software[$0] }
    #expect(images.allSatisfy { !$0.name.contains("latest") && !$0.supports(gpu("AMD", "MI300X")) })
    #expect(images.filter { !$0.supports(gpu("NVIDIA", "V100")) } == [software.vllm, software.comfyui])
    #expect(images.filter { !$0.supports(gpu("NVIDIA", "RTX 5090")) } == [software.llamafactory])
    #expect(software.cuda.warning(aboutDriver: "570.26") == nil)
    #expect(software.cuda.warning(aboutDriver: "565.77")?.contains("this machine has 565.77") == true)
  }
}
