import Foundation
import Programs
import Testing

@testable import Worker

/// Two hosts without a way out: on one a container's rules, on the other listeners with addresses of both kinds.
private final class TwoHosts {
  private let name = "p2pw\(UInt32.random(in: 0x1000...0xffff))"
  private var inside: String { name + "in" }
  private var outside: String { name + "out" }

  init(addresses: [String]) throws {
    for host in [inside, outside] { try Program.run("ip", ["netns", "add", host]) }
    try Program.run(
      "ip", ["-n", inside, "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns", outside])
    for host in [inside, outside] {
      for link in ["lo", "eth0"] { try Program.run("ip", ["-n", host, "link", "set", link, "up"]) }
    }
    try Program.run("ip", ["-n", inside, "address", "add", "10.77.1.1/32", "dev", "eth0"])
    try Program.run("ip", ["-n", inside, "address", "add", "4000::1/128", "dev", "eth0", "nodad"])
    for address in addresses {
      let isSixth = address.contains(":")
      let length = isSixth ? "128" : "32"
      let flags = isSixth ? ["nodad"] : []
      try Program.run("ip", ["-n", outside, "address", "add", "\(address)/\(length)", "dev", "eth0"] + flags)
      try Program.run("ip", ["-n", inside, "route", "add", "\(address)/\(length)", "dev", "eth0"])
    }
    try Program.run("ip", ["-n", outside, "route", "add", "10.77.1.1/32", "dev", "eth0"])
    try Program.run("ip", ["-n", outside, "route", "add", "4000::1/128", "dev", "eth0"])
  }

  deinit { for host in [inside, outside] { _ = try? Program.run("ip", ["netns", "delete", host]) } }

  func apply(_ rules: String) throws {
    try Program.run("ip", ["netns", "exec", inside, "nft", "--file", "-"], input: rules)
  }

  /// Which of the addresses, on all of which the other host listens, a program inside reaches.
  func reached(_ addresses: [String], port: Int) throws -> [String] {
    let script = """
      import select, socket, subprocess, sys
      host, port, addresses = sys.argv[1], int(sys.argv[2]), sys.argv[3:]
      listeners = {}
      for address in addresses:
          family = socket.AF_INET6 if ":" in address else socket.AF_INET
          listener = socket.socket(family, socket.SOCK_STREAM)
          listener.bind((address, port))
          listener.listen()
          listeners[address] = listener
      client = '''
      import socket, sys
      for address in sys.argv[2:]:
          try: socket.create_connection((address, int(sys.argv[1])), timeout=2).close()
          except OSError: continue
          print(address)
      '''
      command = ["ip", "netns", "exec", host, "python3", "-c", client, str(port)] + addresses
      print(subprocess.run(command, check=True, capture_output=True, text=True).stdout, end="")
      """
    let output = try Program.run(
      "ip", ["netns", "exec", outside, "python3", "-c", script, inside, "\(port)"] + addresses)
    return output.split(separator: "\n").map(String.init)
  }
}

@Suite(
  "What a container reaches", .enabled(if: Containers.obstacle == nil, Comment(rawValue: Containers.obstacle ?? "")))
struct FirewallTests {
  /// Nobody has the first one: it stands for the internet.
  private static let addresses = ["4000::2", "10.77.1.2", "192.168.77.2", "169.254.77.2", "fd00:77::2", "4000:1::2"]

  @Test(
    "the internet, and neither private networks nor those of the machine, but for servers of names",
    arguments: [false, true])
  func closed(isSandbox: Bool) async throws {
    let reached = try await blocking {
      let hosts = try TwoHosts(addresses: Self.addresses)
      let open = try hosts.reached(Self.addresses, port: 80)
      let rules = FirewallRules(nameServers: ["192.168.77.2"], machineNetworks: ["4000:1::/32"])
      try hosts.apply(isSandbox ? rules.text(forDevices: ["eth0"]) : rules.text)
      return try [open] + [80, 53].map { try hosts.reached(Self.addresses, port: $0) }
    }
    #expect(reached == [Self.addresses, ["4000::2"], ["4000::2", "192.168.77.2"]])
  }

  @Test(
    "with a list, only its networks and the addresses of its hosts, but never the router", arguments: [false, true])
  func listed(isSandbox: Bool) async throws {
    let addresses = ["11.0.0.1", "11.0.0.2", "11.0.1.1", "11.0.2.1", "192.168.77.2", "4000::2"]
    let reached = try await blocking {
      let hosts = try TwoHosts(addresses: addresses)
      var rules = FirewallRules()
      rules.limits.internet = .listed
      rules.limits.destinations = ["11.0.0.0/24", "mirror.example"]
      rules.limits.connectionsPerSecond = 50
      rules.limits.downloadMbps = 10
      rules.limits.uploadMbps = 10
      let changing = ChangingAddresses(router: ["11.0.0.2"], hosts: ["mirror.example": ["11.0.1.1", "192.168.77.2"]])
      try hosts.apply(isSandbox ? rules.text(forDevices: ["eth0"]) : rules.text)
      try hosts.apply(changing.commands(forTable: isSandbox ? "netdev" : "inet"))
      return try hosts.reached(addresses, port: 80)
    }
    #expect(reached == ["11.0.0.1", "11.0.1.1"])
  }
}
