import Foundation

/// Connections that a trial makes from inside of a container, to find out what a lease can reach.
public enum InsideNetwork {
  /// Whether a connection came about.
  public enum Probe: String {
    case open, closed
  }

  /// A firewall may drop packets without an answer.
  private static let timeoutSeconds = 2

  /// Tries a TCP connection to an IP address or a host name.
  public static func probe(_ address: String, port: UInt16) throws -> Probe {
    try withSocket(for: address, port: port) { socket, target in
      setTimeout(SO_SNDTIMEO, of: socket, seconds: timeoutSeconds)
      return connect(socket, target.ai_addr, target.ai_addrlen) == 0 ? .open : .closed
    }
  }

  /// Accepts TCP connections on all IPv4 addresses and closes them, for as long as the process runs.
  public static func listen(on port: UInt16) throws {
    try withSocket(for: "0.0.0.0", port: port) { socket, target in
      guard bind(socket, target.ai_addr, target.ai_addrlen) == 0, Glibc.listen(socket, 16) == 0 else {
        throw StorageError(errno: errno, "port \(port)")
      }
      while true { close(accept(socket, nil, nil)) }
    }
  }

  static func withSocket<Value>(
    for address: String, port: UInt16, type: __socket_type = SOCK_STREAM, _ body: (Int32, addrinfo) throws -> Value
  ) throws -> Value {
    var hints = addrinfo()
    hints.ai_socktype = Int32(type.rawValue)
    var found: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(address, "\(port)", &hints, &found) == 0, let target = found?.pointee else {
      throw StorageError("\(address) cannot be resolved")
    }
    defer { freeaddrinfo(found) }
    let descriptor = socket(target.ai_family, target.ai_socktype | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard descriptor >= 0 else { throw StorageError(errno: errno, address) }
    defer { close(descriptor) }
    return try body(descriptor, target)
  }
}
