import Foundation
import Market

/// The packets that may leave and enter a container: the internet is open within the owner's limits, the provider's own
/// networks are not, and nobody comes in but through the worker. The container has no right to change the rules.
struct FirewallRules: Equatable {
  /// Networks that are not the internet: private and shared ones, link-local ones with the metadata of clouds, and those
  /// for documentation, measurements and many receivers.
  static let closedNetworks = [
    "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
    "192.0.2.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3",
  ]
  /// The same of IPv6, and the prefixes that lead to IPv4 addresses.
  static let closedNetworks6 = [
    "::/96", "::ffff:0:0/96", "64:ff9b::/96", "64:ff9b:1::/48", "100::/64", "2001:db8::/32", "2002::/16", "fc00::/7",
    "fe80::/10", "ff00::/8",
  ]

  /// SMTP, and mail submission with and without implicit TLS.
  static let mailPorts: [Int] = [25, 465, 587]
  /// A lease may open the connections of so many seconds at once.
  private static let burstSeconds: UInt32 = 10
  /// A dropped query fails at once instead of waiting, so lookups come before the other limits.
  private static let lookupAllowance: String = "meta length < 400 limit rate 2000/second burst 20000 packets"

  /// Servers of names that may be asked although they are in a closed network.
  var nameServers: [String] = []
  /// The networks to which the machine itself is connected.
  var machineNetworks: [String] = []
  var limits = LeaseLimits()

  /// The rules as `nft` reads them. The renter's ssh arrives over loopback, but uses the owner's line too.
  var text: String {
    """
    table inet p2pnode {
    \(sets)
      chain leaving {
        type filter hook output priority 0; policy accept;
        \(limitingBandwidth(.upload, of: "oifname \"lo\" tcp sport \(ContainerFiles.port)"))
        \(limitingBandwidth(.download, of: "oifname \"lo\" tcp dport \(ContainerFiles.port)"))
        oifname "lo" accept
    \(leaving(verdict: "reject with icmpx type admin-prohibited", newConnections: "ct state new"))
      }
      chain entering {
        type filter hook input priority 0; policy drop;
        iifname "lo" accept
        \(limitingBandwidth(.download))
        ct state established,related accept
        icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept
      }
    }

    """
  }

  /// The same for a sandbox. Its own kernel hands whole frames to the devices, which the rules above never see. Needs
  /// Linux 5.16.
  func text(forDevices devices: [String]) -> String {
    """
    table netdev p2pnode {
    \(sets)
      chain leaving {
        type filter hook egress devices = { \(devices.joined(separator: ", ")) } priority 0; policy accept;
        meta protocol != { ip, ip6, arp } drop
    \(leaving(verdict: "drop", newConnections: "tcp flags & (syn | ack) == syn"))
      }
      chain entering {
        type filter hook ingress devices = { \(devices.joined(separator: ", ")) } priority 0; policy accept;
        \(limitingBandwidth(.download))
      }
    }

    """
  }

  private var sets: String {
    let fourth = Self.closedNetworks + machineNetworks.filter { !$0.contains(":") }
    let sixth = Self.closedNetworks6 + machineNetworks.filter { $0.contains(":") }
    return """
      set closed4 { type ipv4_addr; flags interval; auto-merge; elements = { \(fourth.joined(separator: ", ")) }; }
      set closed6 { type ipv6_addr; flags interval; auto-merge; elements = { \(sixth.joined(separator: ", ")) }; }
      set router { type ipv4_addr; }
      set hosts { type ipv4_addr; }
      \(Direction.allCases.compactMap(bandwidthLimit).joined(separator: "\n"))
      """
  }

  private func leaving(verdict: String, newConnections: String) -> String {
    var rules = ["icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit } accept"]
    rules.append("meta mark \(InternetProbe.mark) accept")
    let servers = nameServers.map { "\($0.contains(":") ? "ip6" : "ip") daddr \($0)" }
    rules += servers.map { "\($0) udp dport 53 \(Self.lookupAllowance) accept" }
    if let rate = limits.connectionsPerSecond {
      // TCP repeats a dropped attempt, so a program that is too fast only has to wait.
      rules.append("\(newConnections) limit rate over \(rate)/second burst \(rate * Self.burstSeconds) packets drop")
    }
    rules.append(limitingBandwidth(.upload))
    rules += servers.map { "\($0) meta l4proto { tcp, udp } th dport 53 accept" }
    rules += ["ip daddr @closed4", "ip6 daddr @closed6", "ip daddr @router"].map { "\($0) \(verdict)" }
    if limits.blocksMail { rules += Self.mailPorts.map { "tcp dport \($0) \(verdict)" } }
    if limits.internet == .listed {
      for case .network(let range)? in limits.destinations.map(Destination.init) {
        rules.append("ip daddr >= \(range.lowerBound) ip daddr <= \(range.upperBound) accept")
      }
      rules += ["ip daddr @hosts accept", "meta protocol != arp \(verdict)"]
    }
    return rules.joined(separator: "\n")
  }

  // MARK: Bandwidth

  private enum Direction: CaseIterable {
    case upload, download
  }

  /// The declaration of a limit that several rules share; nil if the direction has none.
  private func bandwidthLimit(_ direction: Direction) -> String? {
    guard let mbps = direction == .upload ? limits.uploadMbps : limits.downloadMbps else { return nil }
    return "limit \(direction) { rate over \(Int64(mbps) * 125_000) bytes/second; }"
  }

  private func limitingBandwidth(_ direction: Direction, of packets: String = "") -> String {
    bandwidthLimit(direction) == nil ? "" : "\(packets) limit name \"\(direction)\" drop"
  }
}
