import Market
import MarketData
import Testing

@Suite("The price limit of a purchase that names none")
struct DefaultPriceLimitTests {
  private func limit(_ id: String, in currency: String = "USD") throws -> Int64? {
    DefaultPriceLimit.price(of: try #require(GPUCatalogue.classes.first { $0.id == id }), currency: currency)?.micros
  }

  @Test("it is five times the reference price, converted roughly, and unknown in an unknown currency")
  func currencies() throws {
    #expect(try ["USD", "EUR", "GOLD"].map { try limit("h100-sxm-80g", in: $0) } == [9_350_000, 8_415_000, nil])
  }

  @Test("every class has one, and a class without a reference price is compared with those of no more memory")
  func classes() throws {
    #expect(try limit("h100-pcie-80g") == limit("h100-sxm-80g"))
    for gpuClass in GPUCatalogue.classes { #expect(try #require(try limit(gpuClass.id)) > 400_000, "\(gpuClass.id)") }
  }
}
