import Glibc
import Logging
import NIOCore
import NIOEmbedded
import Testing

@testable import Transport

@Suite("a listener without descriptors")
struct ListenerRestTests {
  /// Collects the errors that a handler passes on.
  private final class Errors: ChannelInboundHandler {
    typealias InboundIn = any Channel
    var codes: [CInt] = []

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      codes.append((error as? IOError)?.errnoCode ?? 0)
    }
  }

  private let loop = EmbeddedEventLoop()
  private let errors = Errors()

  private func listener() -> EmbeddedChannel {
    let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    return EmbeddedChannel(handlers: [ListenerRest(logger: logger), errors], loop: loop)
  }

  /// What the channel was last told about reading; nil when it was told nothing.
  private func reading(of channel: EmbeddedChannel) -> Bool? {
    channel.options.last { $0.option is ChannelOptions.Types.AutoReadOption }?.value as? Bool
  }

  private func fail(_ channel: EmbeddedChannel, _ code: CInt) {
    channel.pipeline.fireErrorCaught(IOError(errnoCode: code, reason: "accept"))
  }

  @Test("it rests once for all failures of a shortage, and then accepts again", arguments: [EMFILE, ENFILE, ENOMEM])
  func shortage(code: CInt) throws {
    let channel = listener()
    for _ in 1...3 { fail(channel, code) }
    #expect(reading(of: channel) == false)
    loop.advanceTime(by: ListenerRest.pause)
    #expect(reading(of: channel) == true)
    fail(channel, code)
    #expect(reading(of: channel) == false)
    #expect(errors.codes.isEmpty, "such an error would end a server")
    _ = try channel.finish()
    loop.advanceTime(by: ListenerRest.pause)
    #expect(reading(of: channel) == false, "a closed listener stays closed")
  }

  @Test("a client that has gone before it was accepted costs nothing, and other errors are passed on")
  func otherErrors() throws {
    let channel = listener()
    fail(channel, ECONNABORTED)
    #expect(errors.codes.isEmpty)
    fail(channel, EBADF)
    #expect(errors.codes == [EBADF] && reading(of: channel) == nil)
    _ = try channel.finish()
  }
}
