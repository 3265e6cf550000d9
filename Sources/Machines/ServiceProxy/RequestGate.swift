import NIOCore
import NIOHTTP1

/// Passes a client's bytes on as they are, but those of an HTTP request only once ``AccessPolicy`` has admitted its head.
///
/// A decoder reads a copy of the bytes. The gate stands behind it, and its ``Entrance`` in front.
final class RequestGate: ChannelInboundHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias InboundOut = ByteBuffer

  private enum State {
    case undecided, betweenRequests, inRequest
    /// Another protocol, from the start or after an upgrade.
    case transparent
    /// What else arrives is dropped.
    case answered
  }

  private final class Entrance: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let gate: RequestGate

    init(to gate: RequestGate) { self.gate = gate }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      gate.take(Self.unwrapInboundIn(data)) { context.fireChannelRead(data) }
    }
  }

  /// A first word of this length counts as HTTP, because a page can choose a method of any length.
  static let sniffedBytes: Int = 1024
  /// What a method can have besides letters and digits (RFC 9110, section 5.6.2).
  private static let methodSigns: Set<UInt8> = Set("!#$%&'*+-.^_`|~".utf8)

  private let access: AccessPolicy
  private let refusal: Refusal?
  private var context: ChannelHandlerContext?
  private var state: State = .undecided
  /// The beginning of a head. Some servers would carry it out when the connection closes.
  private var held: ByteBuffer?
  private var hasAdmittedPart: Bool = false

  /// - Parameter refusal: the answer for a client that may send nothing at all.
  init(_ access: AccessPolicy, refusing refusal: Refusal? = nil) {
    self.access = access
    self.refusal = refusal
  }

  func add(to client: any Channel) throws {
    try client.pipeline.syncOperations.addHandlers([
      Entrance(to: self), ByteToMessageHandler(HTTPRequestDecoder()), self,
    ])
  }

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

  func channelActive(context: ChannelHandlerContext) {
    if let refusal { refuse(refusal) }
    context.fireChannelActive()
  }

  private func take(_ bytes: ByteBuffer, decode: () -> Void) {
    if state == .undecided { state = Self.beginsRequest(bytes) ? .betweenRequests : .transparent }
    guard state != .answered else { return }
    held.setOrWriteImmutableBuffer(bytes)
    hasAdmittedPart = state != .betweenRequests
    if state != .transparent { decode() }
    guard hasAdmittedPart, state != .answered, let admitted = held.take() else { return }
    context?.fireChannelRead(Self.wrapInboundOut(admitted))
  }

  /// A word, a space and a slash. A browser sends that much at once.
  private static func beginsRequest(_ bytes: ByteBuffer) -> Bool {
    let start = bytes.readableBytesView.prefix(sniffedBytes)
    let rest = start.drop { byte in
      let character = Character(Unicode.Scalar(byte))
      return character.isASCII && (character.isLetter || character.isNumber || methodSigns.contains(byte))
    }
    return rest.starts(with: " /".utf8) || (start.count == sniffedBytes && rest.count < 2)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch (state, Self.unwrapInboundIn(data)) {
    case (.betweenRequests, .head(let head)):
      switch access.judge(head) {
      case .forward, .allowPreflight:
        hasAdmittedPart = true
        state = head.headers.contains(name: "upgrade") ? .transparent : .inRequest
      case .reload: answer(.ok, type: "text/html", AccessPolicy.reloadingPage)
      case .refuse(let refusal): refuse(refusal)
      }
    case (.inRequest, .end): state = .betweenRequests
    default: break
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard error is HTTPParserError else { return context.close(promise: nil) }
    if state == .betweenRequests || state == .inRequest { refuse(.badRequest) }
  }

  private func refuse(_ refusal: Refusal) { answer(refusal.status, type: "application/json", refusal.json) }

  private func answer(_ status: HTTPResponseStatus, type: String, _ body: String) {
    guard let channel = context?.channel else { return }
    state = .answered
    let lines = [
      "HTTP/1.1 \(status.code) \(status.reasonPhrase)", "content-type: \(type)", "content-length: \(body.utf8.count)",
      "cache-control: no-store", "connection: close", "", body,
    ]
    channel.writeAndFlush(ByteBuffer(string: lines.joined(separator: "\r\n")), promise: nil)
    channel.eventLoop.scheduleTask(in: Refusal.linger) { channel.close(promise: nil) }
  }
}
