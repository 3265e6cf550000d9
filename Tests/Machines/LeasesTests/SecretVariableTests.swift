import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("A lease's variables")
struct SecretVariableTests {
  @Test("both nodes erase the renter's own once the files can no longer be fetched, and keep the program's")
  func erased() throws {
    var pair = try Pair(minutes: 10)
    let variables = [Setup.Variable(name: "HF_TOKEN", value: "hf_secret"), .init(name: "P2PNODE_JOB", value: "7")]
    pair.post(.setUp(Setup(trade: pair.sale.trade, revision: 1, environment: variables)), to: 1)
    pair.run(to: 69)
    #expect(pair.desks.allSatisfy { $0.disk.setup?.setup.environment == variables })
    pair.run(to: 71)
    #expect(pair.desks.allSatisfy { $0.disk.setup?.setup.environment == [variables[1]] })
  }
}
