import Accounts
import Market
import NodeCrypto

extension UnusedAdvance {
  /// What the owner is told.
  func notice(currency: String) -> Notice {
    let amount = "\(Decimal.format(micros: micros)) \(currency)"
    let other = node.short()
    let message =
      switch (outcome, own) {
      case (.returned, .provider): "An unused advance of \(amount) has been returned to \(other)."
      case (.returned, .renter): "Your unused advance of \(amount) to \(other) has been returned to your wallet."
      case (.owed, .provider):
        "You owe \(other) an unused advance of \(amount). It pays for that node's next lease, unless you return it "
          + "with `p2pnode pay \(other) refund`."
      case (.owed, .renter):
        "Provider \(other) owes you an unused advance of \(amount). It pays for your next lease there. To get it back "
          + "instead, set up a payment method and ask the provider for a refund."
      }
    let subject =
      switch outcome {
      case .returned(let channel): "\(channel)"
      case .owed(let lease): "\(lease.hex) \(micros)"
      }
    return Notice(.advance, subject: subject, message, counterparty: node, amountMicros: micros)
  }
}
