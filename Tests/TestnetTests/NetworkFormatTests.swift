import Foundation
import Market
import MarketFiles
import Testing

@Suite("The testnet's network files") struct NetworkFormatTests {
  @Test(
    "the later formats have the first one's classes, and take the same market data",
    arguments: [("network-v2.json", GenesisFormat.v2), ("network-v3.json", .v3)])
  func laterFormat(name: String, format: GenesisFormat) throws {
    let first = try testnetGenesis()
    let later = try Genesis(file: Array(Data(contentsOf: testnetDirectory.appendingPathComponent(name))))
    #expect(later.format == format && later.gpuClasses.starts(with: first.gpuClasses))
    #expect(
      try MarketData(realFiles(), genesis: later).offers.count == MarketData(realFiles(), genesis: first).offers.count)
  }
}
