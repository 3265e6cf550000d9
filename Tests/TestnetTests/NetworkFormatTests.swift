import Foundation
import Market
import MarketFiles
import Testing

@Suite("The testnet's network files") struct NetworkFormatTests {
  @Test("the second format has the first one's classes, and takes the same market data")
  func secondFormat() throws {
    let first = try testnetGenesis()
    let second = try Genesis(file: Array(Data(contentsOf: testnetDirectory.appendingPathComponent("network-v2.json"))))
    #expect(second.format == .v2 && second.gpuClasses.starts(with: first.gpuClasses))
    #expect(
      try MarketData(realFiles(), genesis: second).offers.count == MarketData(realFiles(), genesis: first).offers.count)
  }
}
