/// How a router in a ``NATLab`` treats connections. Every kind masquerades IPv4, and has a firewall for IPv6.
public enum LabRouter: Sendable {
  /// It drops what nobody inside has asked for, as most routers do.
  case dropping
  /// It answers that with a reset.
  case rejecting
  /// It drops it, and gives each outgoing connection a random port.
  case randomising

  /// The empty chains are for miniupnpd.
  var rules: String {
    """
    table inet filter {
      chain miniupnpd {}
      chain prerouting_miniupnpd {}
      chain postrouting_miniupnpd {}
      chain mapped { type nat hook prerouting priority -100; jump prerouting_miniupnpd; }
      chain outgoing {
        type nat hook postrouting priority 100
        meta nfproto ipv4 oifname "eth0" masquerade \(self == .randomising ? "random" : "")
      }
      chain incoming {
        type filter hook input priority 0
        iifname "eth0" meta l4proto tcp \(self == .rejecting ? "reject with tcp reset" : "drop")
      }
      chain firewall { type filter hook forward priority 0; meta nfproto ipv6 iifname "eth0" ct state new drop; }
    }
    """
  }

  static func forwarding(_ port: UInt16, to host: String) -> String {
    """
    table ip forwarding {
      chain incoming { type nat hook prerouting priority -100; tcp dport \(port) dnat to \(host); }
    }
    """
  }

  /// miniupnpd refuses to work behind a documentation address, so it announces another one. Nothing is sent there.
  static func miniupnpdSettings(speaksNATPMP: Bool) -> String {
    """
    ext_ifname=eth0
    ext_ip=11.0.0.2
    listening_ip=lan
    enable_natpmp=\(speaksNATPMP ? "yes" : "no")
    enable_upnp=\(speaksNATPMP ? "no" : "yes")
    secure_mode=yes
    ipv6_disable=yes
    uuid=00000000-0000-4000-8000-000000000001

    """
  }
}
