import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// Accounts and payments.
extension CommandInterpreter {
  func perform(_ command: MoneyCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .accounts: try await accounts(text)
    case .pay(let node, let request): try await pay(node, request, text)
    case .confirm(let id): try await confirm(id, text)
    case .sign(let id): try await sign(id, text)
    case .withdraw(let address): try await withdraw(to: address, text)
    case .connectLightning(let rate): try await connectLightning(rate: rate, text)
    }
  }

  private func accounts(_ text: DocumentText) async throws -> CommandResult {
    let ledger = try await client.call(API.status).ledger
    return show(try await client.call(API.accounts)) { text.accounts($0, ledger: ledger) }
  }

  /// Shows a bill. A person who pays it at once has it noted; for anybody else there is the line that does.
  private func pay(_ node: String, _ request: PaymentRequest, _ text: DocumentText) async throws -> CommandResult {
    try await askAboutDeliveries(of: node, text)
    let bill = try await client.call(API.bill, node, body: request)
    guard bill.formerDestination == nil else { return show(bill, isSuccess: false, text.bill) }
    guard let question else { return show(bill) { text.bill($0) + "\n" + text.noting($0) } }
    guard await question(text.bill(bill) + "\nHave you paid it?") else { return show(bill, text.noting) }
    return show(try await client.call(API.notePayment, bill.node, body: bill.payment), text.line)
  }

  /// Lets a person confirm the hours that a provider has billed without a meter.
  private func askAboutDeliveries(of node: String, _ text: DocumentText) async throws {
    guard let question, (try? await client.account(with: node))?.toConfirmMicros != nil else { return }
    let history = try await client.call(API.account, node)
    for line in history.lines.reversed() where line.awaitsConfirmation {
      guard await question(text.line(line) + "\nDid you get these hours?") else { continue }
      _ = try await client.call(API.confirmDelivery, line.id)
    }
  }

  private func confirm(_ id: String, _ text: DocumentText) async throws -> CommandResult {
    do {
      return show(try await client.call(API.confirmPayment, id), text.line)
    } catch {
      guard error.problem.status == 404, (try? await client.call(API.trade, id)) != nil else { throw error }
    }
    return show(try await client.call(API.confirmDelivery, id), text.line)
  }

  private func sign(_ id: String, _ text: DocumentText) async throws -> CommandResult {
    let lease = try await client.call(API.lease, id)
    let claimed = lease.reading?.claimedMicros ?? 0
    if let question, claimed > 0,
      await !question(
        "\(text.rental(RentalDocument(of: lease, nowMs: now), login: login(lease)))\nAgree to pay the unconfirmed amount?"
      )
    {
      return .declined("Nothing was signed.")
    }
    return try await show(client.call(API.signLease, lease.id, body: SignRequest(claimedMicros: claimed)), text)
  }

  private func connectLightning(rate: String?, _ text: DocumentText) async throws -> CommandResult {
    // Nobody should paste a secret only to learn that the node is not running.
    _ = try await client.call(API.status)
    let request = LightningSetupRequest(connection: try ConnectionPrompt.read(), rate: rate)
    return show(try await client.call(API.connectLightning, body: request), text.wallet)
  }

  private func withdraw(to address: String, _ text: DocumentText) async throws -> CommandResult {
    if let question, let chain = try await client.call(API.wallet).chain {
      let what = "all \(chain.tokenSymbol) and \(chain.gasSymbol) on \(chain.name)"
      guard await question(TerminalText.clean("Send \(what) to \(address)? This cannot be undone.")) else {
        return .declined("Nothing was withdrawn.")
      }
    }
    return show(try await client.call(API.withdraw, body: WithdrawalRequest(address: address)), text.wallet)
  }
}
