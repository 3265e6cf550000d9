import HTTPTypes
import Hummingbird
import NIOCore
import NIOHTTP1
import NIOWebSocket
import Transport

extension RouteRequest {
  /// Turns the request's connection into a WebSocket whose messages are the bytes of a stream.
  ///
  /// NIO would upgrade a connection before the middleware has checked its request. So a route does it, by putting
  /// handlers in front of those for HTTP, which then hear nothing more.
  func webSocket(joinedTo open: () async throws -> any Channel) async throws -> Response {
    let channel = context.channel
    let headers = try await handshake()
    // The client may send as soon as it has the answer, which is before the handlers are in place.
    try await channel.setOption(.autoRead, value: false).get()
    let stream: any Channel
    do { stream = try await open() } catch {
      channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
      throw error
    }
    let isJoined = channel.eventLoop.makePromise(of: Void.self)
    channel.closeFuture.whenComplete { _ in isJoined.fail(ChannelError.ioOnClosedChannel) }
    isJoined.futureResult.whenFailure { _ in stream.close(promise: nil) }
    let body = ResponseBody { _ in
      try await channel.eventLoop.submit { try WebSocketStream.install(in: channel) }.get()
      try await StreamJoint.join(channel, stream, behind: WebSocketStream.name).get()
      isJoined.succeed()
      try await channel.closeFuture.get()
    }
    return Response(status: .switchingProtocols, headers: headers, body: body)
  }

  private func handshake() async throws -> HTTPFields {
    let asked = HTTPHeaders(http.headers.map { ($0.name.rawName, $0.value) })
    let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: http.uri.string, headers: asked)
    let upgrader = NIOWebSocketServerUpgrader(
      shouldUpgrade: { channel, _ in channel.eventLoop.makeSucceededFuture([:]) },
      upgradePipelineHandler: { channel, _ in channel.eventLoop.makeSucceededVoidFuture() })
    let answer = upgrader.buildUpgradeResponse(
      channel: context.channel, upgradeRequest: head, initialResponseHeaders: [:])
    guard asked.first(name: "Upgrade")?.lowercased() == "websocket", let fields = try? await answer.get() else {
      throw Problem.badRequest("this route needs a WebSocket; a proxy has to pass on Upgrade and Connection")
    }
    return HTTPFields(
      fields.compactMap { name, value in HTTPField.Name(name).map { HTTPField(name: $0, value: value) } })
  }
}

/// Makes a WebSocket look like a channel of plain bytes. The close frames are the ends of its two directions.
private final class WebSocketStream: ChannelDuplexHandler {
  typealias InboundIn = WebSocketFrame
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = WebSocketFrame

  static let name: String = "websocket"
  private static let maximumFrameBytes: Int = 1 << 20

  static func install(in channel: any Channel) throws {
    let pipeline = channel.pipeline.syncOperations
    try pipeline.addHandler(WebSocketStream(), name: name, position: .first)
    try pipeline.addHandler(
      ByteToMessageHandler(WebSocketFrameDecoder(maxFrameSize: maximumFrameBytes)), position: .first)
    try pipeline.addHandler(WebSocketFrameEncoder(), position: .first)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    let frame = unwrapInboundIn(data)
    switch frame.opcode {
    case .binary, .continuation: context.fireChannelRead(wrapInboundOut(Self.payload(of: frame)))
    case .ping where context.channel.isWritable:
      let pong = WebSocketFrame(fin: true, opcode: .pong, data: Self.payload(of: frame))
      context.writeAndFlush(wrapOutboundOut(pong), promise: nil)
    // Pongs would pile up for a client that does not read.
    case .ping, .pong: break
    case .connectionClose: context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
    default: context.close(promise: nil)
    }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    // Neither a node that stops nor a client that has gone waits for the end of a shell.
    if event is ChannelShouldQuiesceEvent || event as? ChannelEvent == .inputClosed { context.close(promise: nil) }
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    let frame = WebSocketFrame(fin: true, opcode: .binary, data: unwrapOutboundIn(data))
    context.write(wrapOutboundOut(frame), promise: promise)
  }

  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    guard mode == .output else { return context.close(promise: promise) }
    var reason = ByteBuffer()
    reason.write(webSocketErrorCode: .normalClosure)
    let frame = WebSocketFrame(fin: true, opcode: .connectionClose, data: reason)
    context.writeAndFlush(wrapOutboundOut(frame)).assumeIsolated().whenComplete { _ in context.close(promise: promise) }
  }

  /// NIO unmasks byte by byte, which would limit the speed of a copy.
  private static func payload(of frame: WebSocketFrame) -> ByteBuffer {
    guard let key = frame.maskKey else { return frame.data }
    let mask = (Array(key) + Array(key)).withUnsafeBytes { $0.loadUnaligned(as: UInt64.self) }
    var payload = frame.data
    payload.withUnsafeMutableReadableBytes { bytes in
      let wholeWordsEnd = bytes.count & ~7
      var offset = 0
      while offset < wholeWordsEnd {
        let word = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
        bytes.storeBytes(of: word ^ mask, toByteOffset: offset, as: UInt64.self)
        offset += 8
      }
      for index in wholeWordsEnd..<bytes.count { bytes[index] ^= key[index % 4] }
    }
    return payload
  }
}
