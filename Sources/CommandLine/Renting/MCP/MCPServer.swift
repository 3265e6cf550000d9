import Synchronization

/// Runs each tool call in a task of its own, so that no request waits for another.
final class MCPServer: Sendable {
  /// Each call may hold a connection to the node and run programs.
  static let maximumCalls = 32

  private let runTool: @Sendable (MCPTool, [String: JSONValue]) async throws -> String
  private let send: @Sendable (JSONValue) -> Void
  /// The running calls by request id. Messages are sent under this lock, so they never interleave, and none follows the
  /// cancellation of its request.
  private let calls = Mutex<[JSONValue: Task<Void, Never>]>([:])

  /// - Parameters:
  ///   - runTool: runs a tool with its arguments and returns its output.
  ///   - send: writes a message to the client.
  init(
    runTool: @escaping @Sendable (MCPTool, [String: JSONValue]) async throws -> String,
    send: @escaping @Sendable (JSONValue) -> Void
  ) {
    self.runTool = runTool
    self.send = send
  }

  /// Handles a line from the client. Everything but a tool call is answered before this returns.
  func receive(_ line: String) {
    let action = MCPProtocol.action(for: line)
    calls.withLock { calls in
      switch action {
      case .ignore:
        break
      case .reply(let message):
        send(message)
      case .cancel(let id):
        calls[id]?.cancel()
      case .call(let call) where calls[call.id] != nil:
        send(MCPProtocol.error(.invalidRequest, "a request with this id is still running", id: call.id))
      case .call(let call) where calls.count >= Self.maximumCalls:
        let message = "\(Self.maximumCalls) tool calls are running; wait for one to finish"
        send(MCPProtocol.error(.internalError, message, id: call.id))
      case .call(let call):
        calls[call.id] = Task { await self.run(call) }
      }
    }
  }

  /// Waits for the running calls. A client may close its end right after a request and still read the response.
  func finish() async {
    for task in calls.withLock({ Array($0.values) }) { await task.value }
  }

  private func run(_ call: MCPProtocol.ToolCall) async {
    let response: JSONValue
    do {
      response = call.response(text: try await runTool(call.tool, call.arguments), isError: false)
    } catch {
      response = call.response(text: LaunchOptions.message(for: error), isError: true)
    }
    calls.withLock { calls in
      calls[call.id] = nil
      if !Task.isCancelled { send(response) }
    }
  }
}
