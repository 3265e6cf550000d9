import Market
import NodeAPI
import NodeClient

/// The wallet.
extension CommandInterpreter {
  func perform(_ command: WalletCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .show: show(try await client.call(.wallet()), text.wallet)
    case .withdraw(let address): try await withdraw(to: address, text)
    case .cancelWithdrawal: show(try await client.call(.cancelWithdrawal()), text.wallet)
    }
  }

  private func withdraw(to address: String, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    if let question, let chain = try await client.call(.wallet()).chain {
      let what = "all \(chain.tokenSymbol) and \(chain.gasSymbol) on \(chain.name)"
      guard await question(TerminalText.clean("Send \(what) to \(address)? This cannot be undone.")) else {
        return CommandResult(failure: "Nothing was withdrawn.", isSuccess: false)
      }
    }
    return show(try await client.call(.withdraw(to: address)), text.wallet)
  }
}
