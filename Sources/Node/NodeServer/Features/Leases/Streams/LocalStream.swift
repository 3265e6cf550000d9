import NIOCore
import NIOPosix

/// What both ends of a Unix socket for streams are set to: each direction ends by itself, nothing is read until somebody
/// asks, and a turn of the event loop moves as much as on the stream behind it.
private enum LocalStream {
  static let readAllocator = AdaptiveRecvByteBufferAllocator(minimum: 2 << 10, initial: 4 << 10, maximum: 128 << 10)
  static let writeWindow = ChannelOptions.Types.WriteBufferWaterMark(low: 256 << 10, high: 512 << 10)
}

extension ClientBootstrap {
  /// Connects to a Unix socket for bytes.
  func localStream() -> Self {
    channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelOption(.recvAllocator, value: LocalStream.readAllocator)
      .channelOption(.writeBufferWaterMark, value: LocalStream.writeWindow)
  }
}

extension ServerBootstrap {
  /// Accepts bytes on a Unix socket.
  func localStream() -> Self {
    childChannelOption(.autoRead, value: false)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(.recvAllocator, value: LocalStream.readAllocator)
      .childChannelOption(.writeBufferWaterMark, value: LocalStream.writeWindow)
  }
}
