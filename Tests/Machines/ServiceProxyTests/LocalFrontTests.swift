import Foundation
import NIOCore
import NIOPosix
import ServiceProxy
import TestFiles
import Testing

@testable import ProxyFixtures

@Suite("A tool's local port", .timeLimit(.minutes(2)))
struct LocalFrontTests {
  struct Example: Decodable {
    let head, outcome: String
  }

  private static let ordinary = "GET / HTTP/1.1\r\nhost: localhost\r\n\r\n"

  private static func examples() throws -> [Example] {
    let file = repositoryRoot.appending(path: "Tests/Fixtures/front-requests.json")
    return try JSONDecoder().decode([Example].self, from: Data(contentsOf: file))
  }

  /// Gives `body` a front, and the server's end of each connection.
  private func withFront(_ body: (LocalFront, () async throws -> Peer) async throws -> Void) async throws {
    let socket = "\(NSTemporaryDirectory())/front-\(UUID())"
    let (peers, arrivals) = AsyncStream.makeStream(of: Peer.self)
    let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { _ = arrivals.yield(try Peer(channel)) }
      }.bind(unixDomainSocketPath: socket).get()
    let front = try await LocalFront(port: 0, to: socket)
    try await body(front) { try #require(await peers.first { _ in true }) }
    await front.close()
    try await server.close()
  }

  @Test(
    "each request is passed on unchanged or not at all, also after another on its connection",
    arguments: try examples(), [false, true])
  func requests(example: Example, isSecond: Bool) async throws {
    try await withFront { front, next in
      let first = "POST / HTTP/1.1\r\nhost: localhost\r\ntransfer-encoding: chunked\r\n\r\n2;a=b\r\nhi\r\n0\r\n\r\n"
      let client = try await Peer.connect(toPort: front.port, sending: isSecond ? first : example.head)
      let server = try await next()
      if isSecond {
        #expect(await server.read(until: "0\r\n\r\n") == first)
        client.send(example.head)
      }
      guard example.outcome != "passed" else { return #expect(await server.read(until: "\r\n\r\n") == example.head) }
      let status = example.outcome == "reloaded" ? "HTTP/1.1 200" : "HTTP/1.1 40"
      #expect(await client.read(until: "\r\n\r\n").hasPrefix(status))
      client.close()
      #expect(await server.read() == "")
    }
  }

  @Test("the beginning of a head is held back, because some servers carry it out")
  func unfinishedHead() async throws {
    try await withFront { front, next in
      let client = try await Peer.connect(toPort: front.port, sending: "")
      let server = try await next()
      client.close(after: "GET /delete HTTP/1.1\r\nhost: site.example\r\n")
      #expect(await server.read() == "")
    }
  }

  @Test("other protocols pass in both directions: from the start, when the server speaks first, and after an upgrade")
  func otherProtocols() async throws {
    try await withFront { front, next in
      let upgrade = "GET /ws HTTP/1.1\r\nhost: localhost\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n"
      for opening in ["", "PING", upgrade] {
        let client = try await Peer.connect(toPort: front.port, sending: opening)
        let server = try await next()
        if !opening.isEmpty { #expect(await server.read(until: opening) == opening) }
        server.send("RFB 003.008\n")
        #expect(await client.read(until: "\n") == "RFB 003.008\n")
        client.send("\u{1}not HTTP\n")
        #expect(await server.read(until: "\n") == "\u{1}not HTTP\n")
        server.close(after: "bye")
        #expect(await client.read() == "bye")
      }
    }
  }

  @Test("an upload is passed on while it arrives, whatever its size")
  func upload() async throws {
    try await withFront { front, next in
      let head = "PUT /model HTTP/1.1\r\nhost: localhost\r\ncontent-length: 90000000000\r\n\r\n"
      let sent = head + String(repeating: "x", count: 300_000) + "!"
      _ = try await Peer.connect(toPort: front.port, sending: sent)
      #expect(try await next().read(until: "!") == sent)
    }
  }

  @Test("no other program can take the port under either loopback address")
  func bothAddresses() async throws {
    try await withFront { front, _ in
      #expect(front.warning == nil)
      for host in ["127.0.0.1", "::1"] {
        let rival = ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
        await #expect(throws: IOError.self) { try await rival.bind(host: host, port: front.port).get() }
      }
    }
  }

  @Test("a published port says that it cannot tell users apart")
  func published() async throws {
    let front = try await LocalFront(port: 0, isPublished: true, to: "/none")
    #expect(front.warning?.contains("every user of this computer") == true)
    await front.close()
  }

  @Test("another user is refused, by a tool's port and by a service without a key", .enabled(if: geteuid() == 0))
  func otherUser() async throws {
    try await withFront { front, _ in
      try await Stage.with([]) { stage in
        for port in [front.port, stage.proxy.port] {
          let script = "exec 3<> /dev/tcp/127.0.0.1/\(port); printf %s \"$0\" >&3; cat <&3"
          let (process, output) = (Process(), Pipe())
          process.executableURL = URL(filePath: "/usr/bin/setpriv")
          process.arguments = ["--reuid", "65534", "bash", "-pc", script, Self.ordinary]
          process.standardOutput = output
          try process.run()
          let answer = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
          #expect(answer.hasPrefix("HTTP/1.1 403") && answer.contains("other_user"), "\(answer)")
        }
      }
    }
  }
}
