import Foundation
import Market
import NodeAPI
import Synchronization
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

/// The node's control connection.
final class ControlConnection: Sendable {
  private let connection: NodeConnection
  private let buffer = Mutex<[UInt8]>([])

  init(_ descriptor: Int32, nodeIDs: [String]) throws {
    connection = NodeConnection(descriptor)
    var limit = timeval(tv_sec: 120, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
    connection.put(WorkerGreeting.control(nodeIDs: nodeIDs))
    let answer: WorkerAnswer = try next()
    if let error = answer.error { throw TestWorker.Failure(description: error) }
  }

  deinit { connection.end() }

  private func next<Document: Decodable>() throws -> Document {
    guard let line = buffer.withLock({ connection.line(isLast: false, from: &$0) }) else {
      throw TestWorker.Failure(description: "the worker says nothing")
    }
    return try NodeJSON.decode(from: line)
  }

  /// Waits for the next report that is not about the meters.
  func report() async throws -> WorkerMessage {
    while true {
      let report: WorkerMessage = try await blocking { try self.next() }
      if case .meters = report { continue }
      return report
    }
  }

  /// Waits for a report that passes the test, and skips all others.
  @discardableResult
  func report(where test: (WorkerMessage) -> Bool) async throws -> WorkerMessage {
    while true {
      let report = try await report()
      if test(report) { return report }
    }
  }

  /// Waits until the worker has tested the machine.
  @discardableResult
  func testedMachine() async throws -> WorkerMessage {
    try await report { $0.machine.map { $0.status.condition != .testing } == true }
  }

  /// Waits for the next report about a lease.
  func leaseReport() async throws -> WorkerMessage { try await report { $0.machine == nil } }

  /// Sends a command without waiting.
  func post(_ command: WorkerCommand) { connection.put(TimedCommand(command)) }

  /// Sends a command and waits for the next report about a lease.
  func send(_ command: WorkerCommand, at nowMs: Timestamp? = nil) async throws -> WorkerMessage {
    connection.put(TimedCommand(command, nowMs: nowMs))
    return try await leaseReport()
  }
}
