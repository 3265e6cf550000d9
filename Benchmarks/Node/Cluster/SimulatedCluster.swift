import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOWebSocket

/// The part of the Kubernetes API that the worker uses, for machines that do not exist. Pods run as soon as they are
/// created.
final class SimulatedCluster: Sendable {
  private let listener: any Channel

  init(path: String, machines: Int, gpusPerMachine: Int) async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.any()
    let objects = try await loop.submit {
      NIOLoopBound(SimulatedObjects(machines: machines, gpusPerMachine: gpusPerMachine, on: loop), eventLoop: loop)
    }.get()
    listener = try await ServerBootstrap(group: loop)
      .serverChannelOption(.backlog, value: 4096)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try Self.configure(channel, objects) }
      }
      .bind(unixDomainSocketPath: path).get()
  }

  func stop() async throws { try await listener.close() }

  private static func configure(_ channel: any Channel, _ objects: NIOLoopBound<SimulatedObjects>) throws {
    let requests = NIOLoopBound(RequestHandler(objects.value), eventLoop: channel.eventLoop)
    let upgrader = NIOWebSocketServerUpgrader { channel, _ in
      channel.eventLoop.makeSucceededFuture([:])
    } upgradePipelineHandler: { channel, head in
      objects.value.exec(URLComponents(string: head.uri) ?? URLComponents(), on: channel.eventLoop).map { output in
        answerCommand(with: output, on: channel)
      }
    }
    let upgrade: NIOHTTPServerUpgradeConfiguration = (
      upgraders: [upgrader],
      completionHandler: { $0.pipeline.syncOperations.removeHandler(requests.value, promise: nil) }
    )
    try channel.pipeline.syncOperations.configureHTTPServerPipeline(withServerUpgrade: upgrade)
    try channel.pipeline.syncOperations.addHandler(requests.value)
  }

  /// Writes a command's output to stream 1, and its success to stream 3.
  private static func answerCommand(with output: [UInt8], on channel: any Channel) {
    for message in [[1] + output, [3] + Array(#"{"status": "Success"}"#.utf8)] {
      channel.writeAndFlush(WebSocketFrame(fin: true, opcode: .binary, data: ByteBuffer(bytes: message)), promise: nil)
    }
  }
}

/// Answers one request.
private final class RequestHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = HTTPServerRequestPart

  private let objects: SimulatedObjects
  private var head: HTTPRequestHead?
  private var body = Data()

  init(_ objects: SimulatedObjects) { self.objects = objects }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let received): head = received
    case .body(let bytes): body.append(contentsOf: bytes.readableBytesView)
    case .end:
      guard let head, let url = URLComponents(string: head.uri) else { return context.close(promise: nil) }
      let channel = context.channel
      channel.write(HTTPServerResponsePart.head(HTTPResponseHead(version: .http1_1, status: .ok)), promise: nil)
      guard url.query?.contains("watch=true") != true else { return objects.watch(url.path, on: channel) }
      let answer = ByteBuffer(bytes: objects.answer(head.method, url.path, body: body))
      channel.write(HTTPServerResponsePart.body(.byteBuffer(answer)), promise: nil)
      channel.writeAndFlush(HTTPServerResponsePart.end(nil), promise: nil)
    }
  }
}
