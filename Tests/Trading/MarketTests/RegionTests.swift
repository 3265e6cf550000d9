import Market
import Testing

@Suite("regions")
struct RegionTests {
  @Test(
    "a region is meant by its continent, its country or both",
    arguments: [
      ("EU", "EU"), ("eu", "EU"), ("EU-FR", "EU-FR"), ("FR", "EU-FR"), ("us", "NA-US"), ("UK", "EU-GB"),
      ("EU-UK", "EU-GB"), ("JP", "AS-JP"), ("NA", "NA"), ("AF-NA", "AF-NA"), ("TV", "OC-TV"),
    ])
  func named(text: String, region: String) throws {
    #expect(try Attribute.region.value(named: text) == region)
  }

  @Test(
    "what is no region, or on another continent, is refused with what is allowed",
    arguments: [
      ("XX", "a continent or a country: EU, FR or EU-FR"), ("EU-ZZ", "a continent or a country: EU, FR or EU-FR"),
      ("", "a continent or a country: EU, FR or EU-FR"), ("EU-FR-75", "a continent or a country: EU, FR or EU-FR"),
      ("NA-FR", "EU-FR, with that country's continent"), ("US-CA", "NA-CA, with that country's continent"),
    ])
  func unknown(text: String, allowed: String) {
    #expect(throws: OrderError.field("region", value: "\"\(text)\"", allowed: allowed)) {
      try Attribute.region.value(named: text)
    }
  }

  @Test("an interconnect has one of the known names; other attributes are taken as they are")
  func interconnects() throws {
    #expect(try Attribute.interconnect.value(named: "NVLink") == "nvlink")
    #expect {
      try Attribute.interconnect.value(named: "nvlnk")
    } throws: {
      "\($0)" == "interconnect is \"nvlnk\"; allowed: pcie, nvlink, xgmi, infiniband, roce"
    }
    #expect(try Attribute.driver.value(named: "550.54") == "550.54")
  }
}
