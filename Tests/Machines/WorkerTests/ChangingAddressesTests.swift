import Testing

@testable import Worker

@Suite("the addresses in a running lease's firewall")
struct ChangingAddressesTests {
  @Test("a host keeps its last addresses while its name cannot be resolved")
  func failedLookup() {
    let former = ChangingAddresses(hosts: ["a.example": ["11.0.0.1"], "b.example": ["11.0.0.2"]])
    let found = ChangingAddresses(hosts: ["a.example": [], "b.example": ["11.0.0.3"]])
    #expect(found.completed(by: former).hosts == ["a.example": ["11.0.0.1"], "b.example": ["11.0.0.3"]])
  }
}
