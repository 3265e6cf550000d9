import NIOCore

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension Channel {
  /// Makes TCP close a silent connection within three minutes after the other end has gone. It probes after 60 seconds
  /// of silence, then every 15 seconds, 8 times.
  func enableKeepalive() {
    guard let socket = self as? any SocketOptionProvider else { return }
    _ = socket.unsafeSetSocketOption(level: .socket, name: .so_keepalive, value: CInt(1))
    let options: [(CInt, CInt)] = [(TCP_KEEPIDLE, 60), (TCP_KEEPINTVL, 15), (TCP_KEEPCNT, 8)]
    for (name, value) in options {
      _ = socket.unsafeSetSocketOption(level: .tcp, name: NIOBSDSocket.Option(rawValue: name), value: value)
    }
  }
}
