import CLinux
import Foundation

/// The worker's Unix socket.
struct SocketFile {
  let descriptor: Int32

  static let maximumPathBytes = MemoryLayout.size(ofValue: sockaddr_un().sun_path) - 1

  /// Listens at `path`, in the place of a socket that nobody answers on any more.
  ///
  /// - Parameter group: the group whose members may connect; nil for this process's user alone.
  init(path: String, group name: String?) throws {
    let group = try name.map(Self.group)
    if let other = try Self.connection(to: path) {
      close(other)
      throw StorageError("another worker is already listening at \(path)")
    }
    unlink(path)
    // Only systemd makes the usual folder beforehand. The node's user has to get through it, whatever root's umask is.
    let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
    if mkdir(folder, 0o755) == 0 { chmod(folder, 0o755) }
    descriptor = Self.new()
    // The file is closed to others from its first moment.
    let mask = umask(0o177)
    let result = try Self.call(bind, descriptor, path)
    umask(mask)
    guard result == 0, listen(descriptor, SOMAXCONN) == 0 else { throw StorageError(errno: errno, path) }
    if let group {
      guard chown(path, geteuid(), group) == 0, chmod(path, 0o660) == 0 else { throw StorageError(errno: errno, path) }
    }
  }

  private static func group(_ name: String) throws -> gid_t {
    guard let group = getgrnam(name) else { throw StorageError("there is no group \"\(name)\"") }
    return group.pointee.gr_gid
  }

  /// A connection to the socket at `path`; nil when nothing listens there.
  static func connection(to path: String) throws -> Int32? {
    let socket = new()
    if try call(connect, socket, path) == 0 { return socket }
    close(socket)
    return nil
  }

  /// The process at the other end of a connection. The kernel says 0 for one in another PID namespace.
  ///
  /// - Returns: nil if the kernel cannot be asked; `errno` then says why.
  static func peerProcess(of connection: Int32) -> pid_t? {
    // Linux's `struct ucred`, which Swift's Glibc module does not export.
    var peer = (process: pid_t(0), user: uid_t(0), group: gid_t(0))
    var size = socklen_t(MemoryLayout.size(ofValue: peer))
    return getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 ? peer.process : nil
  }

  private static func new() -> Int32 { socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0) }

  private static func call(
    _ function: (Int32, UnsafePointer<sockaddr>?, socklen_t) -> Int32, _ socket: Int32, _ path: String
  ) throws -> Int32 {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let bytes = Array(path.utf8)
    guard bytes.count <= maximumPathBytes else {
      throw StorageError("the socket path is \(bytes.count) bytes long; allowed: at most \(maximumPathBytes)")
    }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        function(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
  }

  /// Waits for the next connection; nil when the socket is closed.
  func accept() -> Int32? {
    while true {
      let connection = linux_accept(descriptor)
      if connection >= 0 { return connection }
      guard [EINTR, ECONNABORTED, EMFILE, ENFILE].contains(errno) else { return nil }
      if errno == EMFILE || errno == ENFILE { poll(nil, 0, 100) }
    }
  }
}
