import Testing

@testable import CommandSupport
@testable import P2PNode
@testable import Renting

@Suite("Where tunnels to leases listen")
struct TunnelPortsTests {
  @Test("outside a container, a tunnel prefers the server's own port and stays on the loopback address")
  func outsideContainer() throws {
    let ports = try TunnelPorts(environment: [:])
    #expect(ports.candidates(for: 8888) == 8888...8987)
    #expect(!ports.isPublished(18800))
    #expect(ports.warning(aboutServing: 8000) == nil)
  }

  @Test("in a container, only published ports listen on all addresses, and the others get a warning")
  func inContainer() throws {
    let ports = try TunnelPorts(environment: ["P2PNODE_PUBLISHED_PORTS": "18800-18809"])
    #expect(ports.candidates(for: 8888) == 18800...18809)
    #expect(ports.isPublished(18809))
    #expect(ports.warning(aboutServing: 18809) == nil)
    #expect(!ports.isPublished(18810))
    #expect(ports.warning(aboutServing: 18810)?.contains("18800 to 18809") == true)
    #expect(ports.warning(aboutListeningAt: ServiceAddress(host: "0.0.0.0", port: 18809)) == nil)
    #expect(ports.warning(aboutListeningAt: ServiceAddress(host: "127.0.0.1", port: 18809)) != nil)
  }

  @Test("anything but a range of ports is refused", arguments: ["8888", "9-8", "0-9", "1-65536", "1-2-3", "all"])
  func badRange(text: String) {
    #expect(throws: CommandFailure.self) { try TunnelPorts(environment: ["P2PNODE_PUBLISHED_PORTS": text]) }
  }
}
