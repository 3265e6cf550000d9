import Foundation

/// The packets that may leave and enter a container: the internet is open, the provider's own networks are not, and nobody
/// comes in but through the worker. The container has no right to change the rules.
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

  /// Servers of names that may be asked although they are in a closed network.
  var nameServers: [String] = []
  /// The networks to which the machine itself is connected.
  var machineNetworks: [String] = []

  /// The rules as `nft` reads them.
  var text: String {
    """
    table inet p2pnode {
    \(sets)
      chain leaving {
        type filter hook output priority 0; policy accept;
        oifname "lo" accept
    \(leaving(verdict: "reject with icmpx type admin-prohibited"))
      }
      chain entering {
        type filter hook input priority 0; policy drop;
        iifname "lo" accept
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
    \(leaving(verdict: "drop"))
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
      """
  }

  private func leaving(verdict: String) -> String {
    let exceptions = nameServers.map {
      "\($0.contains(":") ? "ip6" : "ip") daddr \($0) meta l4proto { tcp, udp } th dport 53 accept"
    }
    return """
      icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit } accept
      \(exceptions.joined(separator: "\n"))
      ip daddr @closed4 \(verdict)
      ip6 daddr @closed6 \(verdict)
      """
  }
}
