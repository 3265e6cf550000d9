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
    let isSixth = { (address: String) in address.contains(":") }
    let fourth = Self.closedNetworks + machineNetworks.filter { !isSixth($0) }
    let sixth = Self.closedNetworks6 + machineNetworks.filter(isSixth)
    let exceptions = nameServers.map { server in
      "    \(isSixth(server) ? "ip6" : "ip") daddr \(server) meta l4proto { tcp, udp } th dport 53 accept\n"
    }
    return """
      table inet p2pnode
      delete table inet p2pnode
      table inet p2pnode {
        set closed4 { type ipv4_addr; flags interval; auto-merge; elements = { \(fourth.joined(separator: ", ")) }; }
        set closed6 { type ipv6_addr; flags interval; auto-merge; elements = { \(sixth.joined(separator: ", ")) }; }
        chain leaving {
          type filter hook output priority 0; policy accept;
          oifname "lo" accept
          icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-solicit } accept
      \(exceptions.joined())\
          ip daddr @closed4 reject with icmp type admin-prohibited
          ip6 daddr @closed6 reject with icmpv6 type admin-prohibited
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
}
