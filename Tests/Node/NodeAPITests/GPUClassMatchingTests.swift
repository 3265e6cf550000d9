import NodeAPI
import Testing

@testable import APIFixtures

@Suite("The class of a GPU")
struct GPUClassMatchingTests {
  private typealias GPUClass = NetworkDocument.GPUClassDocument

  private let testnet: [GPUClass]
  private let models: [GPUModel]

  init() throws {
    testnet = try testnetClasses()
    models = try GPUModel.all()
  }

  private func match(_ name: String, _ memoryMiB: Int64, _ classes: [GPUClass]) -> String? {
    GPUClassMatching.gpuClass(name: name, memoryMiB: memoryMiB, among: classes)
  }

  private func makeClass(_ vendor: String, _ model: String, _ interface: String, _ memoryMiB: Int64) -> GPUClass {
    GPUClass(
      id: "\(model)/\(interface)", vendor: vendor, model: model, interface: interface, vramMib: memoryMiB,
      boardPowerWatts: 1)
  }

  @Test("on the testnet, each commonly rented GPU gets its own class or none")
  func testnetMarket() {
    #expect(models.count == 70)
    #expect(Set(models.compactMap(\.testnetClass)) == Set(testnet.map(\.id)))
    for model in models {
      #expect(match(model.driverName, model.memoryMiB, testnet) == model.testnetClass, "\(model.driverName)")
    }
  }

  @Test("in a market with a class for each GPU, each gets its own, and none if that one is missing")
  func completeMarket() {
    let classes = models.map(\.ownClass)
    for model in models {
      let others = classes.filter { $0.id != model.ownClass.id }
      let withErrorCorrection = model.memoryMiB / 16 * 15
      for memoryMiB in [model.memoryMiB, withErrorCorrection] {
        #expect(match(model.driverName, memoryMiB, classes) == model.ownClass.id, "\(model.driverName)")
        #expect(match(model.driverName, memoryMiB, others) == nil, "\(model.driverName)")
      }
    }
  }

  @Test("a stand-in that is named after vendor, model and interface of a class gets that class")
  func standIns() {
    let unusual = [
      makeClass("Intel", "Gaudi 2", "OAM", 98_304),
      makeClass("NVIDIA Corporation", "H100 NVL", "PCIe 5.0 x16", 95_830),
      makeClass("v", "m", "i", 1),
    ]
    for classes in [testnet, models.map(\.ownClass), unusual] {
      for gpuClass in classes {
        let name = "\(gpuClass.vendor) \(gpuClass.model) \(gpuClass.interface)"
        #expect(match(name, gpuClass.vramMib, classes) == gpuClass.id, "\(name)")
      }
    }
  }

  @Test(
    "a variant or a part of a GPU gets no class, even with the class's memory",
    arguments: [
      ("NVIDIA GeForce RTX 4090 D", 24_564), ("NVIDIA GeForce RTX 4090D", 24_564),
      ("NVIDIA GeForce RTX 5090 D", 32_607), ("NVIDIA GeForce RTX 3070 Laptop GPU", 8192),
      ("NVIDIA RTX A2000 12GB", 12_282), ("NVIDIA GeForce RTX 3080", 12_288), ("NVIDIA H100", 95_830),
      ("NVIDIA H100 80GB HBM2e", 81_559), ("NVIDIA H100 SXM PCIe", 81_559), ("NVIDIA H800", 81_559),
      ("NVIDIA A100-SXM-64GB", 65_536), ("NVIDIA A100", 40_960), ("Tesla V100", 16_384),
      ("Tesla V100-DGXS-16GB", 16_384), ("NVIDIA H100 80GB HBM3 MIG 7g.80gb", 81_559), ("NVIDIA A40-48Q", 49_152),
      ("GRID A100-40C", 40_960), ("NVIDIA A40 VF", 46_068), ("AMD A40", 46_068), ("NVIDIA A30 [A40]", 46_068),
    ] as [(String, Int64)])
  func nearMiss(name: String, memoryMiB: Int64) {
    #expect(match(name, memoryMiB, testnet) == nil)
  }

  @Test(
    "AMD's names are understood in each form that its tools print",
    arguments: [
      ("AMD Instinct MI300X OAM", true), ("AMD Instinct MI300X VF", true), ("Aqua Vanjaram [Instinct MI300X]", true),
      ("Aqua Vanjaram [Instinct MI300X VF]", true), ("[AMD/ATI] Aqua Vanjaram [Instinct MI300X]", true),
      ("Aqua Vanjaram [Instinct MI300A]", false), ("Aqua Vanjaram [Instinct MI300X/MI308X]", false),
      ("Aqua Vanjaram", false),
    ])
  func amd(name: String, isMI300X: Bool) {
    let mi300x = makeClass("AMD", "Instinct MI300X", "OAM", 196_608)
    #expect(match(name, 196_288, [mi300x]) == (isMI300X ? mi300x.id : nil))
    #expect(match(name, 196_288 / 8, [mi300x]) == nil)
  }

  @Test("details count where both the class and the name state them")
  func details() {
    let modules = [makeClass("NVIDIA", "V100", "SXM2", 32_768), makeClass("NVIDIA", "V100", "SXM3", 32_768)]
    #expect(match("Tesla V100-SXM3-32GB", 32_768, modules) == "V100/SXM3")
    let superchip = makeClass("NVIDIA", "GH200 480GB", "Superchip", 97_871)
    #expect(match("NVIDIA GH200 480GB", 97_871, [superchip]) == superchip.id)
    #expect(match("NVIDIA GH200 120GB", 97_871, [superchip]) == nil)
  }

  @Test("a name without an interface gets no class if the market has the model with two")
  func ambiguous() {
    let classes = [makeClass("AMD", "MI300X", "OAM", 196_608), makeClass("AMD", "MI300X", "PCIe", 196_608)]
    #expect(match("AMD Instinct MI300X", 196_592, classes) == nil)
    let advice = GPUClassMatching.advice(name: "AMD Instinct MI300X", memoryMiB: 196_592, among: classes)
    #expect(advice.contains("is for OAM boards, and the driver does not name the interface."))
  }

  @Test("hostile names and memory figures get no class, and advice that is short and printable")
  func hostile() {
    let names = [
      "", "NVIDIA", "]", "[", "[]", "][", "[AMD]", "GB", "SXM", "SXM99999999999999999999", "99999999999999999999GB",
      "\u{1B}[2J\n\u{202E}", "NVIDIA H100 ٨٠GB", "NVIDIA H100" + String(repeating: " NVIDIA", count: 100_000),
    ]
    let memories: [Int64] = [.min, -81_559, -1, 0, .max]
    let gpus = names.map { ($0, Int64(81_559)) } + memories.map { ("NVIDIA H100 80GB HBM3", $0) }
    for (name, memoryMiB) in gpus {
      #expect(match(name, memoryMiB, testnet) == nil)
      let advice = GPUClassMatching.advice(name: name, memoryMiB: memoryMiB, among: testnet)
      #expect(advice.utf8.count < 500)
      #expect(TerminalText.clean(advice) == advice)
    }
  }

  @Test(
    "advice names the nearest class and the difference",
    arguments: [
      ("NVIDIA GeForce RTX 4060 Ti", 8188, "rtx4060ti-16g, has 16380 MiB. To sell it, join or start a market"),
      ("Tesla V100-SXM2-16GB", 16_384, "v100-16g, is for PCIe boards, and this one is SXM2."),
      ("NVIDIA H200 NVL", 143_771, "h200-sxm-141g, is for SXM boards, and this one is NVL."),
      ("NVIDIA GeForce RTX 3090 Ti", 24_564, "rtx3090-24g, is for a different model (NVIDIA RTX 3090)."),
      ("NVIDIA A40-48Q", 49_152, "a40-48g, is for a whole GPU (NVIDIA A40). To sell the whole GPU, pass it through"),
      (
        "NVIDIA A100-SXM4-40GB MIG 7g.40gb", 40_192,
        "a100-sxm-40g, is for a whole GPU (NVIDIA A100). To sell the whole GPU, turn MIG off"
      ),
    ] as [(String, Int64, String)])
  func advice(name: String, memoryMiB: Int64, expected: String) {
    let advice = GPUClassMatching.advice(name: name, memoryMiB: memoryMiB, among: testnet)
    let start = "\(name) with \(memoryMiB) MiB has no class in this market. The nearest class, "
    #expect(advice.hasPrefix(start + expected))
  }
}
