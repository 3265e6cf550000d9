import Foundation
import NodeAPI
import SystemPackage
import WorkerProtocol

/// A program's way into the container of a lease, through the node that runs on its machine.
///
/// All calls block, and use no event loop: they are the whole work of a small process that ssh starts.
public enum LeaseStream {
  /// What errors call the request.
  static let request = "connect"
  /// How much one turn of copying moves.
  private static let pieceByteCount = 256 << 10

  /// Copies both ways until the service has sent its last byte, and closes the socket. The end of `input` is passed on,
  /// and does not end what comes back.
  ///
  /// - Parameters:
  ///   - socket: from ``open(lease:dataDirectory:service:isBackground:)``.
  ///   - input: the descriptor from which the service's input is read.
  ///   - output: the descriptor to which its output is written.
  public static func copy(through socket: Int32, input: Int32, output: Int32) {
    let sender = DispatchQueue(label: "input of a lease", qos: .userInitiated)
    sender.async { send(input, to: socket) }
    receive(from: socket, to: output)
    // Wakes the sender, however it waits.
    shutdown(socket, Int32(SHUT_RDWR))
    sender.sync {}
    close(socket)
  }

  /// Connects to a service of a lease.
  ///
  /// - Returns: the descriptor of a socket that carries the service's bytes and nothing else. The caller closes it.
  public static func open(
    lease: String, dataDirectory: String, service: WorkerStream.Service, isBackground: Bool = false
  ) throws(NodeClientError) -> Int32 {
    let socket = try connect(dataDirectory)
    do {
      var stream = WorkerStream(lease: WorkerLeaseID(lease), service: service)
      stream.isBackground = isBackground
      let question = try NodeJSON.encode(stream)
      guard sendAll(question + [UInt8(ascii: "\n")], to: socket) else { throw lost("it closed the connection") }
      let answer: WorkerAnswer = try NodeJSON.decode(from: try line(from: socket))
      if let reason = answer.error { throw NodeClientError.noStream(lease: lease, reason: reason) }
    } catch {
      close(socket)
      throw error as? NodeClientError ?? .unexpectedAnswer(request: request, reason: "\(error)")
    }
    return socket
  }

  private static func connect(_ dataDirectory: String) throws(NodeClientError) -> Int32 {
    let path: String
    do { path = try NodeSocket.streamPath(inDataDirectory: dataDirectory) } catch { throw .socket(error) }
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    // The path is known to fit, and the rest of the address is zero.
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    let socket = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard socket >= 0 else { throw lost(Errno(rawValue: errno).description) }
    let status = withUnsafePointer(to: &address) { address in
      address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Glibc.connect(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    guard status != 0 else { return socket }
    let code = errno
    close(socket)
    switch code {
    case ENOENT where access(dataDirectory, F_OK) != 0: throw .noDataDirectory(path: dataDirectory)
    case ENOENT, ECONNREFUSED: throw .noNode(dataDirectory: dataDirectory)
    case EACCES, EPERM: throw .notPermitted(path: path)
    default: throw lost(Errno(rawValue: code).description)
    }
  }

  private static func lost(_ reason: String) -> NodeClientError { .connectionLost(request: request, reason: reason) }

  /// Reads a line byte by byte, since what follows it belongs to the service.
  private static func line(from socket: Int32) throws(NodeClientError) -> [UInt8] {
    var line: [UInt8] = []
    var byte: UInt8 = 0
    while line.count < NodeSocket.maximumStreamLineBytes {
      switch read(socket, &byte, 1) {
      case 1 where byte == UInt8(ascii: "\n"): return line
      case 1: line.append(byte)
      case -1 where errno == EINTR: continue
      case 0: throw lost("it closed the connection")
      default: throw lost(Errno(rawValue: errno).description)
      }
    }
    throw .unexpectedAnswer(request: request, reason: "a line of more than \(line.count) bytes")
  }
}

// Copying. Each direction has a thread, so that none waits for the other.
extension LeaseStream {
  private static func send(_ input: Int32, to socket: Int32) {
    withUnsafeTemporaryAllocation(byteCount: pieceByteCount, alignment: 16) { piece in
      while true {
        // The socket is watched for its end alone, which is always reported.
        var watched = [pollfd(fd: input, events: Int16(POLLIN), revents: 0), pollfd(fd: socket, events: 0, revents: 0)]
        guard poll(&watched, 2, -1) > 0 || errno == EINTR else { return }
        if watched[1].revents != 0 { return }
        guard watched[0].revents != 0 else { continue }
        let count = read(input, piece.baseAddress, piece.count)
        if count < 0, errno == EINTR || errno == EAGAIN { continue }
        guard count > 0 else { break }
        guard sendAll(UnsafeRawBufferPointer(rebasing: piece[..<count]), to: socket) else { return }
      }
      shutdown(socket, Int32(SHUT_WR))
    }
  }

  private static func receive(from socket: Int32, to output: Int32) {
    withUnsafeTemporaryAllocation(byteCount: pieceByteCount, alignment: 16) { piece in
      while true {
        let count = read(socket, piece.baseAddress, piece.count)
        if count < 0, errno == EINTR { continue }
        guard count > 0 else { return }
        var rest = UnsafeRawBufferPointer(rebasing: piece[..<count])
        while !rest.isEmpty {
          let written = write(output, rest.baseAddress, rest.count)
          if written < 0, errno == EAGAIN {
            var full = pollfd(fd: output, events: Int16(POLLOUT), revents: 0)
            poll(&full, 1, -1)
          } else if written < 0, errno != EINTR {
            return
          }
          rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(max(0, written)))
        }
      }
    }
  }

  /// - Returns: whether the socket took all.
  private static func sendAll(_ bytes: some ContiguousBytes, to socket: Int32) -> Bool {
    bytes.withUnsafeBytes { bytes in
      var rest = bytes
      while !rest.isEmpty {
        let sent = Glibc.send(socket, rest.baseAddress, rest.count, Int32(MSG_NOSIGNAL))
        if sent < 0, errno != EINTR { return false }
        rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(max(0, sent)))
      }
      return true
    }
  }
}
