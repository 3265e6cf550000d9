import NIOCore
import NIOHTTP1
import NIOPosix

/// One request of HTTP/1.1 and its answer, to a server on the same machine.
///
/// Each exchange has a connection of its own: there connecting costs little, and a kept connection can be closed by the
/// server at the moment when the next request is sent.
struct HTTPExchange: Sendable {
  /// Where the server listens: a Unix socket or a port.
  let server: SocketAddress
  /// How long the server may send nothing while it is waited for.
  let silence: TimeAmount

  /// Sends a request and reads its answer.
  ///
  /// - Parameters:
  ///   - body: is sent with its length; nil for none.
  ///   - read: reads the answer. The connection is closed when it returns.
  /// - Throws: an `HTTPExchangeError`, NIO's errors, `CancellationError`, and what `read` throws.
  func send<Output: Sendable>(
    _ method: HTTPMethod, _ target: String, headers: HTTPHeaders, body: [UInt8]?,
    _ read: (inout HTTPAnswer) async throws -> Output
  ) async throws -> Output {
    var head = HTTPRequestHead(version: .http1_1, method: method, uri: target)
    head.headers.add(name: "Host", value: "localhost")
    head.headers.add(name: "Connection", value: "close")
    head.headers.add(contentsOf: headers)
    var request = [HTTPClientRequestPart.head(head), .end(nil)]
    if let body {
      head.headers.add(name: "Content-Length", value: "\(body.count)")
      request = [.head(head), .body(.byteBuffer(ByteBuffer(bytes: body))), .end(nil)]
    }
    return try await connect().executeThenClose { inbound, outbound in
      // Does not wait until all is sent, so that an answer that comes before is read.
      try await outbound.write(contentsOf: request)
      var answer = try await HTTPAnswer(inbound)
      return try await read(&answer)
    }
  }

  private func connect() async throws -> NIOAsyncChannel<HTTPClientResponsePart, HTTPClientRequestPart> {
    try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .connectTimeout(silence)
      .connect(to: server) { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHTTPClientHandlers()
          try channel.pipeline.syncOperations.addHandler(SilenceLimit(silence))
          return try NIOAsyncChannel(wrappingChannelSynchronously: channel)
        }
      }
  }
}

/// An answer of HTTP whose body is read as it comes.
struct HTTPAnswer {
  /// The status code.
  let status: Int
  private var parts: NIOAsyncChannelInboundStream<HTTPClientResponsePart>.AsyncIterator

  /// Waits for the head of the answer.
  fileprivate init(_ inbound: NIOAsyncChannelInboundStream<HTTPClientResponsePart>) async throws {
    parts = inbound.makeAsyncIterator()
    guard case .head(let head)? = try await parts.next() else { throw HTTPExchangeError.closed }
    status = Int(head.status.code)
  }

  /// The next piece of the body; nil at its end.
  mutating func next() async throws -> ByteBuffer? {
    switch try await parts.next() {
    case .body(let piece)?: piece
    case .end?: nil
    case .head?, nil: throw HTTPExchangeError.closed
    }
  }

  /// The whole body, if it has at most `limit` bytes.
  mutating func bytes(upTo limit: Int) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    while let piece = try await next() {
      guard bytes.count + piece.readableBytes <= limit else { throw HTTPExchangeError.tooLong(limit: limit) }
      bytes += piece.readableBytesView
    }
    return bytes
  }
}

/// Why an answer was not read to its end.
enum HTTPExchangeError: Error, Equatable {
  /// The server closed the connection before.
  case closed
  /// The server has sent nothing for too long.
  case silent
  /// The body has more than `limit` bytes.
  case tooLong(limit: Int)
}

/// Reports a server that sends nothing for too long while its answer is waited for. Nothing counts while the reader of
/// the answer is busy with what it has received.
private final class SilenceLimit: ChannelDuplexHandler {
  typealias InboundIn = HTTPClientResponsePart
  typealias OutboundIn = HTTPClientRequestPart

  private let limit: TimeAmount
  private var alarm: Scheduled<Void>?

  init(_ limit: TimeAmount) { self.limit = limit }

  func read(context: ChannelHandlerContext) {
    if alarm == nil {
      let pipeline = context.pipeline
      alarm = context.eventLoop.scheduleTask(in: limit) { pipeline.fireErrorCaught(HTTPExchangeError.silent) }
    }
    context.read()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    stop()
    context.fireChannelRead(data)
  }

  func channelInactive(context: ChannelHandlerContext) {
    stop()
    context.fireChannelInactive()
  }

  private func stop() {
    alarm?.cancel()
    alarm = nil
  }
}
