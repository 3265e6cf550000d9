import CPortMapping
import Files
import NodeAPI

/// The router in front of this machine. Its requests block for up to a few seconds.
struct HomeRouter: Sendable {
  /// The mapping of a node that has crashed expires after this time.
  private static let lifetimeSeconds: UInt32 = 3600

  let port: UInt16

  /// Opens the port, or renews its mapping.
  func open(renewing former: PortMappingDocument?) -> PortMappingDocument {
    let external = former?.port ?? port
    let byNATPMP = request(by: .natPMP, external: external, seconds: Self.lifetimeSeconds)
    guard let natPMPProblem = byNATPMP.problem else { return byNATPMP }
    let byUPnP = request(by: .upnp, external: external, seconds: Self.lifetimeSeconds)
    guard let upnpProblem = byUPnP.problem else { return byUPnP }
    let firewall = "; ufw drops UPnP's answers and peers, unless you allow your router's address and \(port)/tcp in it"
    return PortMappingDocument(
      problem: "\(natPMPProblem) (NAT-PMP), \(upnpProblem) (UPnP)" + (HostFirewall.isUFWEnabled ? firewall : ""))
  }

  /// - Returns: why that has failed.
  func close(_ mapping: PortMappingDocument) -> String? {
    mapping.method.flatMap { request(by: $0, external: mapping.port ?? port, seconds: 0).problem }
  }

  private func request(by method: PortMappingDocument.Method, external: UInt16, seconds: UInt32) -> PortMappingDocument
  {
    guard let gateway = Self.defaultGateway else { return PortMappingDocument(problem: "no default route") }
    var granted = external
    let problem =
      method == .natPMP
      ? map_port_by_natpmp(gateway, port, &granted, seconds) : map_port_by_upnp(port, &granted, seconds)
    if let problem { return PortMappingDocument(problem: String(cString: problem)) }
    var mapping = PortMappingDocument(method: method)
    mapping.port = granted == port ? nil : granted
    return mapping
  }

  /// In network byte order. libnatpmp would look in `/proc/net`, which the systemd service hides.
  private static var defaultGateway: UInt32? {
    let table = WholeFile.kernelText("/proc/self/net/route") ?? ""
    let gateways = table.matches(of: /\n\S+\t00000000\t([0-9A-F]{8})/).compactMap { UInt32($0.1, radix: 16) }
    return gateways.first { $0 != 0 }
  }
}
