import Foundation
import Gossip
import NodeAPI
import NodeClient
import NodeProcesses
import Synchronization

/// One node of the testnet: its directory, its process over all restarts, and a client of its API.
final class TestnetNode: Sendable {
  /// What the node does in a replay.
  enum Role: String, Sendable {
    case provider
    case renter
  }

  private struct State {
    var process: NodeProcess
    /// Whether the testnet has ended that process itself.
    var wasEnded: Bool = false
    var isHonest: Bool = true
    /// Known once the node has answered.
    var id: String = ""
    var port: LoopbackPort?
  }

  /// The node's number, from 1.
  let number: Int
  let name: String
  /// What it does.
  let role: Role
  /// Its data directory.
  let directory: String
  /// The socket of its worker; nil without one.
  let worker: String?
  /// A client of its API. The process that answers may have been started by somebody else.
  let client: NodeClient

  private let launch: @Sendable (_ listen: String, _ peers: [LoopbackPort]) throws -> NodeProcess
  private let state: Mutex<State>

  /// How long a node may take until its API answers, in seconds. It first derives a key with argon2id.
  static let startSeconds: Int64 = 60
  /// How long a node may take to stop, in seconds.
  static let stopSeconds: Int64 = 20

  private var process: NodeProcess { state.withLock { $0.process } }
  /// The file of the node's output.
  var log: String { process.log }
  var id: String { state.withLock { $0.id } }

  /// Where it accepts peers, also after a restart. It must have been running.
  var port: LoopbackPort {
    guard let port = state.withLock({ $0.port }) else { preconditionFailure("a node that has never listened") }
    return port
  }

  var peerAddress: PeerAddress {
    guard let address = PeerAddress(port.description) else { preconditionFailure("a port that is no address") }
    return address
  }

  /// False once there is a proof of fraud against it.
  var isHonest: Bool {
    get { state.withLock { $0.isHonest } }
    set { state.withLock { $0.isHonest = newValue } }
  }

  var isSelling: Bool { role == .provider && isHonest && exit == nil }

  /// Starts the node, which must have been created.
  init(
    number: Int, cast: Cast, directory: String, executable: String, listen: String, peers: [LoopbackPort],
    worker: String?, environment: [String: String]
  ) throws {
    self.number = number
    self.directory = directory
    self.worker = worker
    name = cast.name(of: number)
    role = cast.role(of: number)
    client = NodeClient(dataDirectory: directory)
    launch = { listen, peers in
      do throws(ProcessError) {
        return try NodeProcess(
          executable: executable, directory: directory, listen: listen, peers: peers.map(\.description),
          environment: environment, log: "\(directory)/log")
      } catch {
        throw TestnetError.process(error)
      }
    }
    state = Mutex(State(process: try launch(listen, peers)))
  }

  /// Starts a new process on the same port, after the last one has ended.
  func restart(peers: [LoopbackPort]) throws {
    let process = try launch(port.description, peers)
    state.withLock { state in
      state.process = process
      state.wasEnded = false
    }
  }

  /// Creates a node in a new directory with `p2pnode init`.
  static func create(
    number: Int, directory: String, executable: String, networkFile: String, environment: [String: String]
  ) async throws {
    let output = Pipe()
    let process: ChildProcess
    do {
      process = try ChildProcess(
        executable: executable, arguments: ["init", "--network", networkFile, "--data", directory],
        environment: environment, output: output)
    } catch {
      throw TestnetError.process(error)
    }
    let exit = await process.waitForExit(atMost: .seconds(startSeconds))
    guard exit == .status(0) else {
      process.send(SIGKILL)
      _ = await process.waitForExit(atMost: .seconds(1))
      let text = (try? output.fileHandleForReading.readToEnd()).map { String(decoding: $0, as: UTF8.self) } ?? ""
      throw TestnetError.creation(node: number, output: text.isEmpty ? exit?.description ?? "no answer" : text)
    }
  }

  /// Waits until the API reports a state that `isReady` accepts.
  ///
  /// - Returns: the first such answer.
  @discardableResult
  func wait(until isReady: (StatusDocument.State) -> Bool) async throws -> StatusDocument {
    let deadline = ContinuousClock.now + .seconds(Self.startSeconds)
    while ContinuousClock.now < deadline {
      if let exit = process.exit {
        throw TestnetError.died(node: number, exit: exit, log: log, tail: logTail())
      }
      if let status = try? await client.call(API.status), isReady(status.state) {
        state.withLock { state in
          state.id = status.node
          state.port = status.listen.flatMap(LoopbackPort.init(address:))
          if status.state == .frozen { state.isHonest = false }
        }
        return status
      }
      try await Task.sleep(for: .milliseconds(50))
    }
    throw TestnetError.notReady(node: number, seconds: Self.startSeconds, log: log, tail: logTail())
  }

  /// The id of the process that the launcher started.
  var processIdentifier: Int32 { process.identifier }
  /// How that process ended; nil while it runs.
  var exit: ChildProcess.Exit? { process.exit }

  /// The same, unless the testnet has ended it.
  var unexpectedExit: ChildProcess.Exit? { state.withLock { $0.wasEnded ? nil : $0.process.exit } }

  /// Whether the node runs, even if somebody else has started it.
  func answers() async -> Bool { (try? await client.call(API.status)) != nil }

  func kill() async {
    state.withLock { $0.wasEnded = true }
    process.send(SIGKILL)
    _ = await process.waitForExit(atMost: .seconds(Self.stopSeconds))
  }

  /// The last lines of the log.
  func logTail() -> String { process.logTail() }

  /// Stops the node and waits until it has ended, even when the task is cancelled.
  ///
  /// - Returns: what went wrong; nil for a clean stop.
  func stop() async -> String? {
    let earlierExit = unexpectedExit
    state.withLock { $0.wasEnded = true }
    guard process.exit == nil else {
      // A node that somebody has started again in the meantime is only asked to stop.
      guard case .failure = await ask() else { return nil }
      return earlierExit.map { "node \(number) had ended with \($0)" }
    }
    let request = Task { await ask() }
    var exit = await process.waitForExit(atMost: .seconds(Self.stopSeconds / 2))
    // The end of its input tells it to stop, too.
    process.closeInput()
    if exit == nil { exit = await process.waitForExit(atMost: .seconds(Self.stopSeconds / 2)) }
    var complaint: String?
    if exit == nil {
      process.send(SIGKILL)
      _ = await process.waitForExit(atMost: .seconds(5))
      complaint =
        "node \(number) did not stop within \(Self.stopSeconds) s and was killed; the end of \(log):\n\(logTail())"
    } else if let exit, exit != .status(0) {
      complaint = "node \(number) ended with \(exit); the end of \(log):\n\(logTail())"
    }
    _ = await request.value
    return complaint
  }

  private func ask() async -> Result<Void, NodeClientError> {
    do { _ = try await client.call(API.stop) } catch { return .failure(error) }
    return .success(())
  }
}
