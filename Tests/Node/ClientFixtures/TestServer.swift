import NIOCore
import NIOPosix

/// A server on this machine that answers as a test says, byte by byte.
enum TestServer {
  /// One connection to the server.
  struct Connection {
    /// What has come when it is to be answered.
    fileprivate(set) var request = ""
    fileprivate var inbound: NIOAsyncChannelInboundStream<ByteBuffer>.AsyncIterator
    fileprivate let outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>

    func send(_ text: String) async throws { try await outbound.write(ByteBuffer(string: text)) }

    /// Reads and says nothing until the client closes the connection.
    mutating func waitForEnd() async throws { while try await inbound.next() != nil {} }

    /// Reads the head of a request and, unless `headOnly`, as much of its body as `Content-Length` announces.
    fileprivate mutating func readRequest(headOnly: Bool) async throws {
      while let piece = try await inbound.next() {
        request += String(buffer: piece)
        guard let head = request.firstRange(of: "\r\n\r\n") else { continue }
        let length = request[..<head.lowerBound].split(separator: "\r\n").lazy.compactMap { line in
          line.hasPrefix("Content-Length: ") ? Int(line.dropFirst(16)) : nil
        }.first
        if headOnly || request[head.upperBound...].utf8.count >= length ?? 0 { return }
      }
    }
  }

  /// Serves each connection with `answer`, and then closes it, for as long as `body` runs.
  ///
  /// - Parameters:
  ///   - address: where to listen; port 0 takes a free one.
  ///   - headOnly: answers as soon as the head of a request has come.
  ///   - body: gets the address to connect to.
  static func run<Output: Sendable>(
    at address: SocketAddress, headOnly: Bool = false,
    answer: @escaping @Sendable (inout Connection) async throws -> Void,
    _ body: (SocketAddress) async throws -> Output
  ) async throws -> Output {
    let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).bind(to: address) { channel in
      channel.eventLoop.makeCompletedFuture {
        try NIOAsyncChannel<ByteBuffer, ByteBuffer>(wrappingChannelSynchronously: channel)
      }
    }
    return try await server.executeThenClose { connections in
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
          try await withThrowingDiscardingTaskGroup { group in
            for try await connection in connections {
              group.addTask {
                // Some tests close the connection early.
                try? await connection.executeThenClose { inbound, outbound in
                  var connection = Connection(inbound: inbound.makeAsyncIterator(), outbound: outbound)
                  try await connection.readRequest(headOnly: headOnly)
                  try await answer(&connection)
                }
              }
            }
          }
        }
        let output = try await body(server.channel.localAddress ?? address)
        group.cancelAll()
        return output
      }
    }
  }
}
