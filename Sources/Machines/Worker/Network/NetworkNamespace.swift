import CLinux
import Foundation
import Programs
import Synchronization

/// The network that a container's processes see.
final class NetworkNamespace: Sendable {
  /// Its open file: the process id that led here may later be another process's.
  private let descriptor: Int32
  private let identity: String

  /// The network of a process; nil when the process is gone, or has the machine's own network.
  init?(of process: pid_t) {
    let path = "/proc/\(process)/ns/net"
    descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0, let identity = Self.identity(path), identity != Self.identity("/proc/self/ns/net") else {
      if descriptor >= 0 { close(descriptor) }
      return nil
    }
    self.identity = identity
  }

  deinit { close(descriptor) }

  private static func identity(_ path: String) -> String? {
    try? FileManager.default.destinationOfSymbolicLink(atPath: path)
  }

  func has(_ process: pid_t) -> Bool { Self.identity("/proc/\(process)/ns/net") == identity }

  /// Whether a test holds in this network. It runs on a thread of its own, which cannot move back.
  func passes(_ test: @escaping @Sendable () -> Bool) -> Bool {
    let hasPassed = Mutex(false)
    let done = DispatchSemaphore(value: 0)
    Thread.detachNewThread {
      if linux_join_network(self.descriptor) == 0, test() { hasPassed.withLock { $0 = true } }
      done.signal()
    }
    done.wait()
    return hasPassed.withLock { $0 }
  }

  /// A TCP connection to a port of its loopback address; nil when nobody listens. The calling thread moves into the
  /// network and has to end with the connection.
  func connect(to port: UInt16) -> Int32? {
    linux_join_network(descriptor) == 0 ? Self.connectHere(to: port) : nil
  }

  /// The same in the network that the calling thread is in.
  static func connectHere(to port: UInt16) -> Int32? {
    let connection = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard connection >= 0 else { return nil }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    let result = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Glibc.connect(connection, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard result == 0 else {
      close(connection)
      return nil
    }
    // Each keystroke is a packet of its own.
    var on: Int32 = 1
    setsockopt(connection, Int32(IPPROTO_TCP), TCP_NODELAY, &on, socklen_t(MemoryLayout<Int32>.size))
    return connection
  }

  /// Puts rules for packets in place in the network of a process.
  ///
  /// - Parameter isSandbox: whether a kernel of its own will write to the network's devices.
  static func apply(_ rules: FirewallRules, _ addresses: ChangingAddresses, to process: pid_t, isSandbox: Bool) throws {
    var text = rules.text
    if isSandbox {
      // Two lines of headings, then `  eth0: 1296 16 …`.
      let lines = try String(contentsOfFile: "/proc/\(process)/net/dev", encoding: .utf8).split(separator: "\n")
      let devices = lines.dropFirst(2).map { String($0.drop { $0 == " " }.prefix { $0 != ":" }) }.filter { $0 != "lo" }
      guard !devices.isEmpty else { throw StorageError("the runtime hides its network from the firewall") }
      text += rules.text(forDevices: devices)
    }
    try runFirewall(text + commands(for: addresses, isSandbox: isSandbox), in: process)
  }

  /// Changes the addresses in rules that are in place.
  static func update(_ addresses: ChangingAddresses, of process: pid_t, isSandbox: Bool) throws {
    try runFirewall(commands(for: addresses, isSandbox: isSandbox), in: process)
  }

  private static func commands(for addresses: ChangingAddresses, isSandbox: Bool) -> String {
    (isSandbox ? ["inet", "netdev"] : ["inet"]).map(addresses.commands).joined()
  }

  private static func runFirewall(_ text: String, in process: pid_t) throws {
    guard NetworkNamespace(of: process) != nil else { throw StorageError("the container has no network of its own") }
    try Program.run("nsenter", ["--net=/proc/\(process)/ns/net", "nft", "--file", "-"], input: text)
  }
}
