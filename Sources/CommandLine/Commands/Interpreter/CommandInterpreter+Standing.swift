import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// Standing offers.
extension CommandInterpreter {
  func perform(_ command: StandingLine, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .why(let name):
      show(try await client.call(API.standing).classes.filter { name ?? $0.gpuClass == $0.gpuClass }, text.reasons)
    case .machines: show(try await client.call(API.standing).machines ?? []) { text.machines($0) }
    }
  }
}
