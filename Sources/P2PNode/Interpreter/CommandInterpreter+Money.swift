import NodeAPI
import NodeClient

/// Accounts and payments.
extension CommandInterpreter {
  func perform(_ command: MoneyCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .accounts: try await accounts(text)
    case .account(let node): show(try await client.call(.account(node)), text.history)
    case .pay(let node, let request): try await pay(node, request, text)
    case .note(let node, let request): show(try await client.call(.note(node, request)), text.line)
    case .answer(let id, let hasCome): show(try await client.call(.answer(id, hasCome: hasCome)), text.line)
    case .sign(let id): try await sign(id, text)
    case .waive(let node, let lease): show(try await client.call(.waive(node, lease: lease)), text.history)
    case .accept(let node): show(try await client.call(.acceptBalance(node)), text.history)
    case .earnings: show(try await client.call(.earnings()), text.earnings)
    }
  }

  private func accounts(_ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let ledger = try await client.status().ledger
    return show(try await client.call(.accounts())) { text.accounts($0, ledger: ledger) }
  }

  /// Shows a bill. A person who pays it at once has it noted; for anybody else there is the line that does.
  private func pay(_ node: String, _ request: PaymentRequest, _ text: DocumentText) async throws(NodeClientError)
    -> CommandResult
  {
    let bill = try await client.call(.bill(node, request))
    guard bill.formerDestination == nil else {
      var result = show(bill, text.bill)
      result.isSuccess = false
      return result
    }
    guard let question else { return show(bill) { text.bill($0) + "\n" + text.noting($0) } }
    guard await question(text.bill(bill) + "\nHave you paid it?") else { return show(bill, text.noting) }
    return show(try await client.call(.note(bill.node, bill.payment)), text.line)
  }

  private func sign(_ id: String, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    let lease = try await client.lease(id)
    let claimed = lease.reading?.claimedMicros ?? 0
    if let question, claimed > 0,
      await !question("\(text.lease(lease, login: login(lease)))\nAgree to pay the unconfirmed amount?")
    {
      return CommandResult(failure: "Nothing was signed.", isSuccess: false)
    }
    return show(try await client.call(.sign(lease.id, SignRequest(claimedMicros: claimed))), text)
  }
}
