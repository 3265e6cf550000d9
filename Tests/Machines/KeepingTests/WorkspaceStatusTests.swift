import NodeCrypto
import TestIdentifiers
import Testing

@testable import Keeping

@Suite("A workspace's status")
struct WorkspaceStatusTests {
  @Test("refills add one warning to an earlier one")
  func refill() {
    var status = WorkspaceStatus(rental: "first")
    status.warning = "earlier"
    status.noteRefill()
    status.noteRefill()
    #expect(status.warning == "earlier; \(status.refillWarning)")
  }
}
