import Foundation
import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("An offer from the hardware")
struct HardwareOfferTests {
  private let classes: [NetworkDocument.GPUClassDocument]
  private var eight: [DeviceDocument] { (0..<8).map { device("NVIDIA H100 80GB HBM3", 81_559, index: $0) } }

  init() throws { classes = try testnetClasses() }

  private func device(_ name: String, _ vramMib: Int64, index: Int = 0) -> DeviceDocument {
    var device = DeviceDocument(source: "nvml", index: index, vendor: "NVIDIA", name: name, vramMib: vramMib)
    device.driver = "550.54.15"
    device.interconnect = "nvlink"
    device.wattsPerGpu = 700
    device.classify(among: classes)
    return device
  }

  private func request(_ line: String, _ devices: [DeviceDocument]) throws -> OrderRequest {
    let parser = CommandParser(
      gpuClasses: classes.map(\.id), currency: "USD", now: Timestamp(milliseconds: 0),
      calendar: LocalCalendar(timeZone: .gmt))
    guard case .order(.offerHardware(let offer)) = try parser.parse(CommandParser.words(of: line)) else {
      Issue.record("\(line) is another command")
      throw HardwareOfferError.onlyPartitioned(0)
    }
    let machine = DevicesDocument(
      devices: devices, sources: [DeviceSourceDocument(source: "nvml", state: .absent, detail: "not there")])
    return try offer.request(from: machine, network: classes)
  }

  @Test("class, count and attributes come from the machine and are marked probed")
  func filled() throws {
    var expected = OrderRequest(side: .offer, gpuClasses: ["h100-sxm-80g"], gpus: 8, priceMicros: 2_100_000)
    expected.durationMs = 43_200_000
    var attributes = AttributesDocument()
    attributes.interconnect = "nvlink"
    attributes.driver = "550.54.15"
    attributes.wattsPerGpu = 700
    attributes.vramMib = 81_559
    attributes.probed = ["interconnect", "driver", "watts", "vram"]
    expected.attributes = attributes
    #expect(try request("offer from-hardware at 2.10 for 12h", eight) == expected)
    #expect(try request("offer --from-hardware 8 h100-sxm-80g at 2.10 for 12h", eight) == expected)
    #expect(try request("offer from-hardware 8 x h100-sxm-80g at 2.10 for 12h", eight) == expected)
  }

  @Test("what is typed takes precedence, and is declared")
  func declared() throws {
    let typed = try request("offer from-hardware 2 at 2.10 for 12h in EU-FR watts 600 driver 555 pieces of 2", eight)
    #expect(typed.gpus == 2 && typed.minimumGpus == 2)
    let attributes = try #require(typed.attributes)
    #expect(attributes.region == "EU-FR" && attributes.wattsPerGpu == 600 && attributes.driver == "555")
    #expect(attributes.probed == ["interconnect", "vram"])
  }

  @Test("where GPUs differ, the offer states what holds for all of them")
  func differing() throws {
    var devices = eight
    devices[3].interconnect = "pcie"
    devices[4].wattsPerGpu = 650
    devices[5].vramMib = 81_000
    var attributes = try #require(try request("offer from-hardware at 2.10 for 12h", devices).attributes)
    #expect(attributes.interconnect == nil && attributes.wattsPerGpu == 700 && attributes.vramMib == 81_000)
    #expect(attributes.probed == ["driver", "watts", "vram"])
    devices[0].wattsPerGpu = nil
    attributes = try #require(try request("offer from-hardware at 2.10 for 12h", devices).attributes)
    #expect(attributes.wattsPerGpu == nil)
  }

  @Test(
    "a driver's version that is not allowed in an order is left out",
    arguments: [
      ("R550-A.1", "r550-a.1"), ("6.8.5 (dkms)", nil), ("6_8", nil), ("", nil),
      (String(repeating: "1", count: 33), nil),
    ] as [(String, String?)])
  func driver(version: String, stated: String?) throws {
    var one = eight[0]
    one.driver = version
    let attributes = try #require(try request("offer from-hardware at 2 for 1h", [one]).attributes)
    #expect(attributes.driver == stated)
    #expect(attributes.probed?.contains("driver") == (stated != nil))
  }

  @Test("with several classes the line must name one, and the error lists them")
  func several() throws {
    let mixed = Array(eight.prefix(4)) + [device("NVIDIA L40S", 46_068, index: 4)]
    let groups = #expect(throws: HardwareOfferError.self) { try request("offer from-hardware at 2 for 1h", mixed) }
    #expect(
      groups?.description == "this machine has GPUs of 2 classes (4 x h100-sxm-80g, 1 x l40s-48g); name one of them: "
        + "offer from-hardware h100-sxm-80g at …")
    let one = try request("offer from-hardware l40s-48g at 2 for 1h", mixed)
    #expect(one.gpuClasses == ["l40s-48g"] && one.gpus == 1)
    let absent = #expect(throws: HardwareOfferError.self) {
      try request("offer from-hardware a40-48g at 2 for 1h", mixed)
    }
    #expect(
      absent?.description == "this machine has no a40-48g GPU; it has 4 x h100-sxm-80g, 1 x l40s-48g")
  }

  @Test("an error about missing GPUs lists those that there are")
  func refused() throws {
    func message(_ line: String, _ devices: [DeviceDocument]) -> String? {
      #expect(throws: HardwareOfferError.self) { try request(line, devices) }?.description
    }
    let line = "offer from-hardware at 2 for 1h"
    #expect(message(line, []) == "no GPU was found on this machine (nvml: not there)")
    #expect(
      message("offer from-hardware 9 at 2 for 1h", eight)
        == "the number of GPUs is 9; allowed: 1 to 8, the number of h100-sxm-80g GPUs in this machine")
    let unknown = [device("NVIDIA GH200 480GB", 97_871), device("NVIDIA GH200 480GB", 97_871, index: 1)]
    let advice = GPUClassMatching.advice(name: "NVIDIA GH200 480GB", memoryMiB: 97_871, among: classes)
    #expect(message(line, unknown) == "none of this machine's GPUs can be offered. \(advice)")
    let cut = eight.map { whole in
      var whole = whole
      whole.partitioned = true
      return whole
    }
    #expect(
      message(line, cut)
        == "all 8 GPUs are partitioned, and only whole GPUs can be sold. To turn partitioning off, run "
        + "`nvidia-smi -mig 0` or `amd-smi set -C SPX`")
    #expect(try request(line, cut.prefix(7) + eight.suffix(1)).gpus == 1)
  }

  @Test(
    "an error names the wrong word",
    arguments: [
      ("offer from-hardware", 2), ("offer from-hardware 0 at 2 for 1h", 2), ("offer from-hardware h100 at 2 for 1h", 2),
      ("offer from-hardware 2 h100-sxm-80g", 4), ("offer from-hardware at", 3), ("offer from-hardware at 2", 4),
      ("bid from-hardware at 2 for 1h", 1), ("quote from-hardware for 1h", 1),
    ])
  func positions(line: String, position: Int) throws {
    let parser = CommandParser(
      gpuClasses: classes.map(\.id), currency: "USD", now: Timestamp(milliseconds: 0),
      calendar: LocalCalendar(timeZone: .gmt))
    let error = #expect(throws: CommandError.self) { try parser.parse(CommandParser.words(of: line)) }
    #expect(error?.position == position)
  }
}
