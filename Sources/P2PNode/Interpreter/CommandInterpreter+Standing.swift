import NodeAPI
import NodeClient

/// Standing offers and power events.
extension CommandInterpreter {
  func perform(_ command: StandingLine, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .week(let change): show(try await client.call(.standing(change)), text.standing)
    case .why(let name):
      show(try await client.call(.standing()).classes.filter { name ?? $0.gpuClass == $0.gpuClass }, text.reasons)
    case .machines: show(try await client.call(.standing()).machines ?? []) { text.machines($0) }
    case .shed(let request): show(try await client.call(.shed(request)), text.shed(_:))
    case .endShed: show(try await client.call(.endShed()), text.shed(_:))
    case .reports: show(try await client.call(.shedReports()), text.shed(reports:))
    }
  }
}
