import Foundation
import Programs
import Synchronization

/// A small internet in network namespaces: public servers, and homes with one machine behind a router that masquerades.
/// It has no route out, and the machine's own network is not touched.
public final class NATLab: Sendable {
  /// A machine on which programs can run.
  public enum Host: Hashable, Sendable {
    case server(Int)
    case home(Int)
    case router(Int)
    /// A second machine in a home, after ``addHousemate(in:)``.
    case housemate(Int)
  }

  /// Why there can be no such laboratory here; nil when there can.
  public static let obstacle: String? = {
    guard geteuid() == 0 else { return "only root may make network namespaces" }
    guard Program.find("python3") != nil else { return "there is no python3" }
    do {
      try NATLab(servers: 0, homes: 1).remove()
      return nil
    } catch {
      return "no NAT: \(error)"
    }
  }()

  private static let ipPath = Program.find("ip") ?? "/sbin/ip"

  private let prefix = "nat\(UInt32.random(in: 0x1000...0xffff))"
  private let servers: Int
  private let homes: Int
  private let programs = Mutex<[ChildProcess]>([])

  /// - Parameter delayMilliseconds: what each home's line adds to a round trip.
  public init(servers: Int, homes: Int, router: LabRouter = .dropping, delayMilliseconds: Int = 0) throws {
    self.servers = servers
    self.homes = homes
    do {
      try addNamespace(internet)
      try ip(internet, "link add bridge type bridge", "link set bridge up")
      for index in 0..<servers { try attach(.server(index), port: "server\(index)") }
      for index in 0..<homes {
        try addHome(index)
        try setRouter(index, to: router)
        if delayMilliseconds > 0 { try delay(port: "home\(index)", byMilliseconds: delayMilliseconds) }
      }
    } catch {
      remove()
      throw error
    }
  }

  /// The public address of a server, or of a home's router.
  public func address(of host: Host) -> String {
    switch host {
    case .server(let index): "203.0.113.\(1 + index)"
    case .home(let index), .router(let index), .housemate(let index): "203.0.113.\(101 + index)"
    }
  }

  /// The command line that runs `command` on a host, in the same process.
  public func commandLine(on host: Host, _ command: [String]) -> [String] {
    [Self.ipPath, "netns", "exec", namespace(of: host)] + command
  }

  @discardableResult
  public func run(on host: Host, _ command: String...) throws -> String {
    try Program.run(Self.ipPath, Array(commandLine(on: host, command).dropFirst()))
  }

  /// Sends a signal to every process on a host.
  public func send(_ signal: Int32, toAllOn host: Host) throws {
    let listed = try Program.run(Self.ipPath, ["netns", "pids", namespace(of: host)])
    for case let process? in listed.split(separator: "\n").map({ Int32($0) }) { kill(process, signal) }
  }

  /// Removes everything, also after a failed start.
  public func remove() {
    for program in programs.withLock({ $0 }) { program.send(SIGKILL) }
    let hosts = (0..<servers).map(Host.server) + (0..<homes).flatMap { [Host.home($0), .router($0), .housemate($0)] }
    for name in hosts.map(namespace) + [internet] { _ = try? Program.run(Self.ipPath, ["netns", "delete", name]) }
  }

  // MARK: Routers

  /// Connections that are open stay open.
  public func setRouter(_ index: Int, to router: LabRouter) throws {
    try run(on: .router(index), "nft", "flush ruleset\n" + router.rules)
  }

  /// Adds a machine to a home's LAN.
  public func addHousemate(in index: Int) throws {
    let machine = namespace(of: .housemate(index))
    try addNamespace(machine)
    try ip(
      namespace(of: .router(index)), "link add switch type bridge", "address flush dev lan",
      "link set lan master switch",
      "link add second type veth peer name eth0 netns \(machine)", "link set second master switch up",
      "address add 192.168.\(index).1/24 dev switch", "link set switch up")
    try ip(
      machine, "address add 192.168.\(index).11/24 dev eth0", "link set eth0 up",
      "route add default via 192.168.\(index).1")
  }

  /// Gives every host a global IPv6 address.
  public func addIPv6() throws {
    let backbone = (0..<servers).map(Host.server) + (0..<homes).map(Host.router)
    for (number, host) in backbone.enumerated() {
      try ip(namespace(of: host), "address add 2001:db8::1:\(number)/64 dev eth0 nodad")
    }
    for index in 0..<homes {
      let site = "2001:db8:\(1 + index)::"
      try run(on: .router(index), "sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/all/forwarding")
      try ip(namespace(of: .router(index)), "address add \(site)1/64 dev lan nodad")
      try ip(namespace(of: .home(index)), "address add \(site)10/64 dev eth0 nodad", "route add default via \(site)1")
      for host in backbone where host != .router(index) {
        try ip(namespace(of: host), "route add \(site)/48 via 2001:db8::1:\(servers + index)")
      }
    }
  }

  /// Runs miniupnpd on a router, with NAT-PMP or else with UPnP.
  public func startPortMapper(on index: Int, speaksNATPMP: Bool, in folder: String) throws {
    let path = "\(folder)/miniupnpd\(index)"
    try LabRouter.miniupnpdSettings(speaksNATPMP: speaksNATPMP).write(toFile: path, atomically: true, encoding: .utf8)
    try start(in: namespace(of: .router(index)), ["miniupnpd", "-d", "-f", path, "-P", path + ".pid"])
  }

  public func limitUpload(ofHome index: Int, toMegabitsPerSecond rate: Int) throws {
    try run(on: .router(index), "sh", "-c", "tc qdisc add dev eth0 root tbf rate \(rate)mbit burst 1mb latency 50ms")
  }

  /// Forwards a router's port to the loopback address of the lease in which a process runs, through the lease's firewall.
  public func forward(port: UInt16, ofRouter index: Int, toProcess process: Int32) throws {
    try ip(
      namespace(of: .router(index)), "link add forwarded type veth peer name forwarded netns \(process)",
      "address add 192.168.200.1/24 dev forwarded", "link set forwarded up")
    try run(on: .router(index), "nft", LabRouter.forwarding(port, to: "192.168.200.2"))
    let script = """
      ip address add 192.168.200.2/24 dev forwarded
      ip link set forwarded up
      nft insert rule inet p2pnode entering iifname forwarded accept
      nft insert rule inet p2pnode leaving oifname forwarded accept
      ip route add 203.0.113.0/24 via 192.168.200.1
      echo 1 > /proc/sys/net/ipv4/conf/forwarded/route_localnet
      nft '\(LabRouter.forwarding(port, to: "127.0.0.1"))'
      """
    try Program.run("nsenter", ["--target", "\(process)", "--net", "sh", "-ec", script])
  }

  // MARK: Wiring

  private func addHome(_ index: Int) throws {
    let machine = namespace(of: .home(index))
    try attach(.router(index), port: "home\(index)")
    try addNamespace(machine)
    try ip(
      namespace(of: .router(index)), "link add lan type veth peer name eth0 netns \(machine)",
      "address add 192.168.\(index).1/24 dev lan", "link set lan up")
    try ip(
      machine, "address add 192.168.\(index).10/24 dev eth0", "link set eth0 up",
      "route add default via 192.168.\(index).1")
    try run(on: .router(index), "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
  }

  /// Puts a process between a port and the bridge, which holds each frame for half of the round trip's delay.
  private func delay(port: String, byMilliseconds milliseconds: Int) throws {
    try ip(
      internet, "link set \(port) nomaster", "link add \(port)in type veth peer name \(port)out",
      "link set \(port)in up", "link set \(port)out master bridge up")
    let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path
    let script = folder + "/../../Tests/ProcessTests/Client/delay_line.py"
    try start(in: internet, ["python3", script, port, "\(port)in", "\(Double(milliseconds) / 2)"])
  }

  private func attach(_ host: Host, port: String) throws {
    let name = namespace(of: host)
    try addNamespace(name)
    try ip(internet, "link add \(port) type veth peer name eth0 netns \(name)", "link set \(port) master bridge up")
    try ip(name, "address add \(address(of: host))/24 dev eth0", "link set eth0 up")
  }

  private func addNamespace(_ name: String) throws {
    try Program.run(Self.ipPath, ["netns", "add", name])
    try ip(name, "link set lo up")
  }

  private func ip(_ namespace: String, _ commands: String...) throws {
    for command in commands {
      try Program.run(Self.ipPath, ["-netns", namespace] + command.split(separator: " ").map(String.init))
    }
  }

  private func start(in namespace: String, _ command: [String]) throws {
    let program = try ChildProcess(
      executable: Self.ipPath, arguments: ["netns", "exec", namespace] + command,
      environment: ["PATH": "/usr/sbin:/usr/bin:/sbin:/bin"],
      output: FileHandle(forWritingTo: URL(fileURLWithPath: "/dev/null")))
    programs.withLock { $0.append(program) }
  }

  private var internet: String { "\(prefix)net" }

  private func namespace(of host: Host) -> String {
    switch host {
    case .server(let index): "\(prefix)s\(index)"
    case .home(let index): "\(prefix)h\(index)"
    case .router(let index): "\(prefix)r\(index)"
    case .housemate(let index): "\(prefix)m\(index)"
    }
  }
}
