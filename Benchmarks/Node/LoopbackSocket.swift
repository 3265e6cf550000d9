import Glibc

/// One end of a blocking TCP connection over loopback.
final class LoopbackSocket: Sendable {
  private let descriptor: Int32

  private init(_ descriptor: Int32) {
    self.descriptor = descriptor
    var yes: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &yes, socklen_t(MemoryLayout<Int32>.size))
  }

  deinit { close(descriptor) }

  func send(_ bytes: [UInt8]) throws {
    try NodeBenchmarkError.check("write", write(descriptor, bytes, bytes.count))
  }

  /// Waits for so many bytes; nil when the other end has closed.
  func receive(count: Int) throws -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: count)
    let received = try NodeBenchmarkError.check("recv", recv(descriptor, &bytes, count, Int32(MSG_WAITALL)))
    return received == count ? bytes : nil
  }

  static func pair() throws -> (LoopbackSocket, LoopbackSocket) {
    func descriptor() throws -> Int32 {
      try NodeBenchmarkError.check("socket", socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0))
    }
    let listener = try descriptor()
    defer { close(listener) }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let client = try descriptor()
    try withUnsafeMutablePointer(to: &address) { pointer in
      try pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
        try NodeBenchmarkError.check("bind", bind(listener, address, length))
        try NodeBenchmarkError.check("listen", listen(listener, 1))
        try NodeBenchmarkError.check("getsockname", getsockname(listener, address, &length))
        try NodeBenchmarkError.check("connect", connect(client, address, length))
      }
    }
    let server = try NodeBenchmarkError.check("accept", accept(listener, nil, nil))
    return (LoopbackSocket(client), LoopbackSocket(server))
  }
}
