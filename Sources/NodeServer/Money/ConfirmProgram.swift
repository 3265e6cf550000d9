import Accounts
import Market
import NodeAPI
import NodeCrypto

/// Runs the owner's program: it reads the expected payments as JSON, and prints the ids of those that have come.
struct ConfirmProgram: Sendable {
  typealias Expected = (payment: Payment, earlier: Int)

  /// Where it runs.
  let directory: String

  private struct Item: Encodable {
    let id, payer, reference, amount: String
    let way, address, currency, contract: String
    let chain, decimals, timeMs: Int64
    let earlier: Int
  }

  func run(_ command: String, expecting expected: [Expected]) throws -> [Expected] {
    let items = expected.compactMap { payment, earlier in
      payment.method.map {
        Item(
          id: payment.id.hex, payer: payment.payer.hex, reference: payment.reference, amount: payment.sentText,
          way: "\($0.kind)", address: $0.address,
          currency: $0.currency, contract: $0.contract, chain: $0.chain, decimals: $0.decimals,
          timeMs: payment.time.milliseconds, earlier: earlier)
      }
    }

    let output = try OwnersCommand.output(of: command, in: directory, input: NodeJSON.text(items))
    let ids = Set(String(decoding: output, as: UTF8.self).split(whereSeparator: \.isNewline))
    return expected.filter { ids.contains($0.payment.id.hex[...]) }
  }

}
