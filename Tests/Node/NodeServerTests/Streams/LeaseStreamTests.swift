import Foundation
import Leases
import NIOCore
import NIOPosix
import NodeAPI
import NodeCrypto
import Testing
import Transport
import WorkerProtocol

@testable import NodeServer

@Suite("Streams from a renter's program to the provider's worker", .timeLimit(.minutes(8)))
struct LeaseStreamTests {
  @Test("a program talks with a service, whoever of the two nodes dials", arguments: [Way.dials, .isCalled])
  func talks(way: Way) async throws {
    let nodes = try await TwoNodes(way)
    let worker = try await TestWorker(path: nodes.workerSocket, lease: TwoNodes.lease.hex, .answers)
    let input = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 31 >> 3) }
    let echo = try await nodes.run(.ssh, input: input)
    #expect(echo == input, "\(echo.count) bytes")
    let log = try await nodes.run(.log, of: String(TwoNodes.lease.hex.prefix(6)))
    #expect(log == TestWorker.log)
    try await worker.stop()
    try await nodes.stop()
  }

  @Test("the reason reaches the program, whoever refuses")
  func refused() async throws {
    let closed = try await TwoNodes(refusal: "the lease has ended")
    #expect(try await closed.refusal() == "the lease has ended")
    #expect(try await closed.refusal(of: "ff") == "no lease begins with ff")
    try await closed.stop()

    let nodes = try await TwoNodes()
    #expect(try await nodes.refusal() == "the provider's worker does not answer: nobody listens at its socket")
    for (manner, reason) in [
      (TestWorker.Manner.refuses("its container is gone"), "its container is gone"),
      (.hangsUp, "the provider's worker does not answer: the other side closed the connection without answering"),
    ] {
      let worker = try await TestWorker(path: nodes.workerSocket, lease: TwoNodes.lease.hex, manner)
      let found = try await nodes.refusal(.check)
      #expect(found == reason, "\(found ?? "-")")
      try await worker.stop()
      try? FileManager.default.removeItem(atPath: nodes.workerSocket)
    }
    try await nodes.stop()
  }

  @Test("a provider that can neither be dialled nor asked is named as such")
  func unreachable() async throws {
    let nodes = try await TwoNodes(.none)
    #expect(try await nodes.refusal() == "no address of the other node is known")
    try await nodes.stop()
  }

  @Test("a question that no program of ours asks is answered with what is allowed")
  func wrongQuestion() async throws {
    let nodes = try await TwoNodes()
    let path = try NodeSocket.streamPath(inDataDirectory: nodes.directory)
    for (question, part) in [("{\"lease\":\"52\",\"service\":\"vnc\"}", "vnc"), ("hello", "JSON")] {
      let program = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .localStream().connect(unixDomainSocketPath: path).get()
      // The reader has to be in place first, because the node ends the connection right after its answer.
      let line = try await program.head(within: 60, after: ByteBuffer(string: question + "\n")) { bytes in
        bytes.readableBytesView.last == UInt8(ascii: "\n") ? Array(bytes.readableBytesView) : nil
      }
      let answer = try NodeJSON.decode(WorkerAnswer.self, from: line)
      #expect(answer.error?.contains(part) == true, "\(answer)")
      try await program.close()
    }
    try await nodes.stop()
  }

  @Test("a stream that begins with nonsense is refused, and the next one works")
  func nonsense() async throws {
    let nodes = try await TwoNodes()
    let worker = try await TestWorker(path: nodes.workerSocket, lease: TwoNodes.lease.hex, .answers)
    let ticket = try #require(StreamTicket(bytes: [UInt8](repeating: 7, count: 32)))
    let foreign = TradeID(word0: 9, word1: 9, word2: 9, word3: 9)
    for (opening, reason) in [
      ([1, 2, 3], "the other side sent an unreadable message"),
      ([], "the other side sent an unreadable message"),
      ([UInt8](repeating: 1, count: 65), "the other side sent more than 64 bytes"),
      (
        StreamOpening.lease(TwoNodes.lease, service: "vnc").encoded(),
        "no service is called vnc; there are ssh, check, speed, log"
      ),
      (StreamOpening.lease(foreign, service: "ssh").encoded(), "there is no such lease of yours"),
      (StreamOpening.ticket(ticket).encoded(), nil),
    ] as [([UInt8], String?)] {
      let stream = try await nodes.renter.transport.openStream(
        host: nodes.provider.address.host, port: Int(nodes.provider.address.port))
      try await stream.writeMessage(opening)
      if let reason {
        let answer = try await StreamAnswer(decoding: stream.message(maximum: StreamAnswer.maximumBytes, within: 60))
        #expect(answer.refusal?.hasPrefix(reason) == true, "\(answer)")
        try await stream.close()
      } else {
        await #expect(throws: StreamError.closed) { try await stream.message(maximum: 1, within: 60) }
      }
    }
    #expect(try await nodes.run(.log) == TestWorker.log)
    try await worker.stop()
    try await nodes.stop()
  }
}
