import Foundation
import NodeAPI
import NodeProcesses
import Synchronization

/// A small internet in network namespaces: public servers, and homes with one machine behind a router that masquerades.
/// It has no route out, and the machine's own network is not touched.
final class NATLab: Sendable {
  /// A machine on which a test can run programs.
  enum Host: Hashable {
    case server(Int)
    case home(Int)
  }

  /// Why there can be no such laboratory here; nil when there can.
  static let obstacle: String? = {
    if let obstacle = NetworkLab.obstacle { return obstacle }
    guard NetworkLab.path(of: "python3") != nil else { return "there is no python3" }
    do {
      try NATLab(servers: 0, homes: 1).remove()
      return nil
    } catch {
      return "no NAT: \(error)"
    }
  }()

  private let prefix = "nat\(UInt32.random(in: 0x1000...0xffff))"
  private let servers: Int
  private let homes: Int
  private let lines = Mutex<[ChildProcess]>([])

  /// - Parameter delayMilliseconds: what each home's line adds to a round trip.
  init(servers: Int, homes: Int, delayMilliseconds: Int = 0) throws(NetworkLab.SetupError) {
    self.servers = servers
    self.homes = homes
    do throws(NetworkLab.SetupError) {
      try addNamespace(internet)
      try ip(internet, "link add bridge type bridge")
      try ip(internet, "link set bridge up")
      for index in 0..<servers {
        try attach(namespace(of: .server(index)), port: "server\(index)", at: address(of: .server(index)))
      }
      for index in 0..<homes { try addHome(index, delayMilliseconds: delayMilliseconds) }
    } catch {
      remove()
      throw error
    }
  }

  /// The public address of a server, or of a home's router.
  func address(of host: Host) -> String {
    switch host {
    case .server(let index): "203.0.113.\(1 + index)"
    case .home(let index): "203.0.113.\(101 + index)"
    }
  }

  /// The command line that runs `command` on a host, in the same process.
  func commandLine(on host: Host, _ command: [String]) -> [String] {
    [NetworkLab.path(of: "ip") ?? "ip", "netns", "exec", namespace(of: host)] + command
  }

  /// Removes everything, also after a failed start.
  func remove() {
    for line in lines.withLock({ $0 }) { line.send(SIGKILL) }
    let hosts = (0..<servers).map(Host.server) + (0..<homes).map(Host.home)
    for name in hosts.map(namespace) + (0..<homes).map(router) + [internet] {
      try? NetworkLab.run(["ip", "netns", "delete", name])
    }
  }

  private func addHome(_ index: Int, delayMilliseconds: Int) throws(NetworkLab.SetupError) {
    let router = router(index)
    let machine = namespace(of: .home(index))
    try attach(router, port: "home\(index)", at: address(of: .home(index)))
    try addNamespace(machine)
    try ip(router, "link add lan type veth peer name eth0 netns \(machine)")
    try ip(router, "address add 192.168.\(index).1/24 dev lan")
    try ip(router, "link set lan up")
    try ip(machine, "address add 192.168.\(index).10/24 dev eth0")
    try ip(machine, "link set eth0 up")
    try ip(machine, "route add default via 192.168.\(index).1")
    // Like most routers, it drops what nobody inside has asked for, so a dial to it hangs.
    let rules = """
      table ip home {
        chain outgoing { type nat hook postrouting priority 100; oifname "eth0" masquerade; }
        chain incoming { type filter hook input priority 0; iifname "eth0" drop; }
      }
      """
    try run(in: router, ["nft", rules])
    try run(in: router, ["sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"])
    if delayMilliseconds > 0 { try delay(port: "home\(index)", byMilliseconds: delayMilliseconds) }
  }

  /// Puts a process between a port and the bridge, which holds each frame for half of the round trip's delay.
  private func delay(port: String, byMilliseconds milliseconds: Int) throws(NetworkLab.SetupError) {
    try ip(internet, "link set \(port) nomaster")
    try ip(internet, "link add \(port)in type veth peer name \(port)out")
    try ip(internet, "link set \(port)in up")
    try ip(internet, "link set \(port)out master bridge up")
    let script = TestPython.root + "/Tests/ProcessTests/Client/delay_line.py"
    do {
      let line = try ChildProcess(
        executable: NetworkLab.path(of: "ip") ?? "ip",
        arguments: ["netns", "exec", internet, "python3", script, port, "\(port)in", "\(Double(milliseconds) / 2)"],
        environment: NodeBinary.environment, input: .pipe, output: "/dev/null", error: "/dev/null")
      lines.withLock { $0.append(line) }
    } catch {
      throw NetworkLab.SetupError(description: "the delay of \(port): \(error)")
    }
  }

  private func attach(_ name: String, port: String, at address: String) throws(NetworkLab.SetupError) {
    try addNamespace(name)
    try ip(internet, "link add \(port) type veth peer name eth0 netns \(name)")
    try ip(internet, "link set \(port) master bridge up")
    try ip(name, "address add \(address)/24 dev eth0")
    try ip(name, "link set eth0 up")
  }

  private func addNamespace(_ name: String) throws(NetworkLab.SetupError) {
    try NetworkLab.run(["ip", "netns", "add", name])
    try ip(name, "link set lo up")
  }

  private func ip(_ namespace: String, _ words: String) throws(NetworkLab.SetupError) {
    try NetworkLab.run(["ip", "-netns", namespace] + words.split(separator: " ").map(String.init))
  }

  private func run(in namespace: String, _ command: [String]) throws(NetworkLab.SetupError) {
    try NetworkLab.run(["ip", "netns", "exec", namespace] + command)
  }

  private var internet: String { "\(prefix)net" }

  private func router(_ index: Int) -> String { "\(prefix)r\(index)" }

  private func namespace(of host: Host) -> String {
    switch host {
    case .server(let index): "\(prefix)s\(index)"
    case .home(let index): "\(prefix)h\(index)"
    }
  }
}

extension TestNode {
  /// The port on which nodes listen in a ``NATLab``.
  static let labPort = 47_100

  /// Starts the node on a host of a laboratory, and waits until its API answers. Its sockets are files, so commands
  /// reach it from any namespace.
  func start(on host: NATLab.Host, in lab: NATLab, peers: [NATLab.Host] = [], options: [String] = []) async throws {
    try launch(
      peers: peers.map { "\(lab.address(of: $0)):\(Self.labPort)" }, listen: "0.0.0.0:\(Self.labPort)",
      options: options, through: { lab.commandLine(on: host, $0) })
    _ = try await eventually("\(name) answers") { try await client.call(API.status) }
  }
}
