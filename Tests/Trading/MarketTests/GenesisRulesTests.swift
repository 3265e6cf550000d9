import Foundation
import Market
import NodeCrypto
import TestFiles
import Testing

@Suite("The second network format")
struct GenesisRulesTests {
  private static let header = #"""
    "format": "p2pnode-network-v2", "name": "Zoë's \"GPUs\" a/b", "nonce": "00112233445566778899aabbccddeeff"
    """#
  private static let custom = """
    , "gpu_classes": [{"id": "custom-x1", "vendor": "Acme", "model": "X1", "interface": "PCIe", "vram_mib": 4096,
                       "board_power_watts": 75}]
    """

  private func genesis(_ fields: String = "", catalogueSize: Int = .max) throws(GenesisError) -> Genesis {
    try Genesis(file: Array("{\(Self.header)\(fields)}".utf8), catalogueSize: catalogueSize)
  }

  /// The ids were computed with Python's `json` and `hashlib`. They change if a default or the canonical form does.
  @Test("the id is the hash of the canonical form, with the format's defaults")
  func goldenIDs() throws {
    #expect(try genesis().networkID.hex == "36d9ed5aa15c25d807c5cdba78744c3c981fd7313834ee56d26a6ea52982a005")
    #expect(
      try genesis(Self.custom).networkID.hex == "dc211f7d33ca89eef11556e0e4a0155f8049cabb04c961b3e5607629f2fd2cff")
  }

  @Test("formatting, escapes, stated defaults and bootstrap addresses do not change the id")
  func sameMarket() throws {
    let other = #"""
      { "nonce":"00112233445566778899aabbccddeeff",
        "limits": {"lot_gpus": 1}, "currency": "USD", "gpu_classes": [], "bootstrap": ["new.example.org:5000"],
        "name": "Zo\u00eb's \"GPUs\" a\/b", "format": "p2pnode-network-v2" }
      """#
    let file = Array(other.replacing("\n", with: "\r\n").utf8)
    #expect(try Genesis(file: file).networkID == genesis().networkID)
  }

  @Test(
    "every rule is part of the id",
    arguments: [#", "currency": "EUR""#, #", "slot_seconds": 900"#, #", "limits": {"lot_gpus": 8}"#, custom])
  func otherMarket(fields: String) throws {
    #expect(try genesis(fields).networkID != genesis().networkID)
  }

  @Test("two new markets with one name differ, and keep a name that needs escaping")
  func creation() throws {
    let name = #"a "b" \c"#
    let markets = try [1, 2].map { (byte: UInt8) in
      try Genesis(
        name: name, nonce: Array(repeating: byte, count: 16), currency: "EUR", slotSeconds: nil,
        bootstrap: "a.example:1")
    }
    #expect(markets[0].networkID != markets[1].networkID)
    #expect(markets[0].name == name && markets[0].currency == "EUR" && markets[0].bootstrap == ["a.example:1"])
  }

  @Test(
    "a mistake is refused with the field",
    arguments: [
      (#", "limit": {}"#, #"a field of the document is "limit""#),
      (#", "limits": {"lot_gpu": 8}"#, #"a field of limits is "lot_gpu""#),
      (#", "limits": {"skew_ms": 20000}"#, "limits.proposal_ms is 15000"),
      (#", "limits": {"skew_ms": "1"}"#, "limits.skew_ms must be a whole number"),
      (custom.replacing("custom-x1", with: "x1"), #"an id that starts with "custom-""#),
      (custom.replacing("Acme", with: #"A\u001b"#), "custom-x1.vendor is text with a control character"),
      (custom.replacing("75", with: #"75, "cores": 1"#), #"a field of a GPU class is "cores""#),
    ])
  func refused(fields: String, message: String) {
    let error = #expect(throws: GenesisError.self) { try genesis(fields) }
    #expect(error?.description.contains(message) == true, "\(String(describing: error))")
  }

  @Test("an older catalogue allows the same classes, and knows fewer")
  func olderCatalogue() throws {
    let newer = try genesis(Self.custom)
    let older = try genesis(Self.custom, catalogueSize: 2)
    for position in UInt16.min...2000 {
      let index = GPUClassIndex(position)
      #expect(newer.allowsClass(at: index) == (position <= 1024))
      #expect(older.allowsClass(at: index) == (position <= 1024))
      #expect(older.knowsClass(at: index) == [0, 1, 1024].contains(position))
    }
    #expect(older.gpuClass(named: "custom-x1") == GPUClassIndex(1024))
    #expect(older.gpuClass(at: GPUClassIndex(1024)).id == "custom-x1")
    #expect(older.classVRAMMiB[1024] == 4096)
    #expect(older.gpuClass(at: GPUClassIndex(2)).id == "unknown-2")
    #expect(older.gpuClass(named: "h100-sxm-80g") == nil && older.allowsClass(named: "h100-sxm-80g"))
    #expect(!older.allowsClass(named: "h100\u{1b}[2J") && !older.allowsClass(named: "-a1"))
  }

  @Test("published classes keep their number, id and memory")
  func pinned() throws {
    let tests = repositoryRoot.appending(path: "Tests")
    let text = try String(contentsOf: tests.appendingPathComponent("Fixtures/gpu-catalogue.txt"), encoding: .utf8)
    let published = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map(String.init)
    #expect(GPUCatalogue.classes.enumerated().map { "\($0) \($1.id) \($1.vramMiB)" } == published)
  }

  @Test("the catalogue's ids are valid and not reserved, and a bid can name all of them and 64 custom classes")
  func wellFormed() throws {
    let market = try genesis()
    for id in GPUCatalogue.classes.map(\.id) {
      #expect(market.allowsClass(named: id) && id != Genesis.anyClass)
      #expect(!id.hasPrefix(GPUCatalogue.customPrefix) && !id.hasPrefix("unknown-"))
    }
    #expect(GPUCatalogue.classes.count + 64 <= market.maximumClassesPerBid)
  }
}
