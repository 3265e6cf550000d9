import NodeAPI
import Testing

@testable import NodeServer

@Suite("Requests to a node that has only part of the market")
struct CatchUpRequestTests {
  private let bid = OrderRequest(side: .bid, gpuClasses: ["any"], gpus: 1, priceMicros: 1)

  @Test("an order waits only if the present book decides it")
  func waiting() {
    #expect(!bid.dependsOnPresentBook)
    var immediate = bid
    immediate.timeInForce = "fok"
    #expect(immediate.dependsOnPresentBook)
    var demanding = bid
    demanding.requirements = RequirementsDocument()
    demanding.requirements?.minimumCores = 8
    #expect(demanding.dependsOnPresentBook)
  }

  @Test("only an extension with a fixed provider needs no consent")
  func extensions() {
    var order = bid
    order.extends = "3f2a"
    #expect(!order.acceptsPartialMarket)
    order.requirements = RequirementsDocument()
    order.requirements?.providers = ["9be1"]
    #expect(order.acceptsPartialMarket)
    order.extends = OrderRequest.newMachine
    #expect(!order.acceptsPartialMarket)
    order.partialMarket = true
    #expect(order.acceptsPartialMarket)
  }

  @Test("a refusal states the progress, and how to consent where that is possible")
  func refusal() {
    var progress = CatchUpDocument(.fetchingFeeds, fetchedFeeds: 12, totalFeeds: 20)
    let detail = Problem.catchingUp(progress, takesConsent: true).detail
    #expect(detail.contains("12 of 20 feeds") && detail.contains("--partial-market"))
    progress.isolated = true
    let isolated = Problem.catchingUp(progress, takesConsent: false).detail
    #expect(isolated.hasPrefix("no peers are connected") && !isolated.contains("partial"))
  }

  @Test("the allowance for new keys is a size")
  func allowance() throws {
    #expect(try SettingsDirectory().settings().newKeyAllowanceBytes == 256 << 20)
    #expect(try SettingsDirectory("new_key_allowance: 2gib").settings().newKeyAllowanceBytes == 2 << 30)
    for invalid in ["256", "0m", "2tib"] {
      #expect(throws: (any Error).self) { try SettingsDirectory("new_key_allowance: \(invalid)").settings() }
    }
  }
}
