import Market
import NodeAPI

/// A parsed line about money.
public enum MoneyCommand: Hashable, Sendable {
  /// `accounts`.
  case accounts
  /// `pay NODE …`.
  case pay(String, PaymentRequest)
  /// `confirm PAYMENT` or `confirm TRADE`.
  case confirm(id: String)
  /// `lease LEASE sign`.
  case sign(lease: String)
  /// `wallet withdraw ADDRESS`.
  case withdraw(to: String)
  /// `wallet connect [rate RATE]`.
  case connectLightning(rate: String?)

  /// The words that begin the parts of a payment.
  static let parts = ["by", "rate", "from", "to", "reference", "refund", "note"]
}

extension CommandTopic {
  /// Commands for accounts and payments.
  package static let money = CommandTopic(
    name: "money", title: "Money",
    commands: [
      WalletDeclaration(), AccountsDeclaration(), PayDeclaration(), PaidDeclaration(), ConfirmDeclaration(),
      DeclineDeclaration(),
      CorrectDeclaration(), WaiveDeclaration(), PayoutDeclaration(), AcceptDeclaration(), EarningsDeclaration(),
      InvoicesDeclaration(),
    ])
}

struct AccountsDeclaration: CommandDeclaration {
  let name = "accounts"
  let aliases = ["balance"]
  let usage = "accounts [NODE [last COUNT]]"
  let summary = "Show balances, or your history with one node."
  let details = """
    A balance includes only amounts that both nodes have signed. An amount that
    only one of them has signed is shown as unconfirmed.

    Example: accounts 7f3a
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard !reader.isAtEnd else { return .money(.accounts) }
    let node = try parser.nodeID(&reader)
    let limit = reader.accept("last") ? try reader.rowCount() : nil
    return Command.call(API.account, node, query: ["limit": limit]) { $0.history($1) }.abridged { client, text in
      let history = try await client.call(API.account, node, query: ["limit": ListPage.shownCount])
      return text.history(history) + (history.lines.count == ListPage.shownCount ? "\n" + ListPage.moreNote : "")
    }
  }
}

struct PayDeclaration: CommandDeclaration {
  let name = "pay"
  let usage = "pay NODE [AMOUNT] [by WAY] […]"
  let summary = "Show how to pay a node, with a link and a QR code."
  let details = paymentHelp + "\nExample: pay 7f3a 50 by bank"
  let needsNetwork = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.pay(try parser.nodeID(&reader), try parser.payment(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? [] : MoneyCommand.parts
  }
}

struct PaidDeclaration: CommandDeclaration {
  let name = "paid"
  let usage = "paid NODE AMOUNT reference TEXT [by WAY] […]"
  let summary = "Record a payment that you have made."
  let details = paymentHelp + "\nExample: paid 7f3a 50 by bank reference GPU-1"
  let needsNetwork = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.notePayment, try parser.nodeID(&reader), body: try parser.payment(&reader)) { $0.line($1) }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? [] : MoneyCommand.parts
  }
}

struct ConfirmDeclaration: CommandDeclaration {
  let name = "confirm"
  let usage = "confirm PAYMENT | TRADE"
  let summary = "Confirm that you received a payment, or hours by hand."
  let details = """
    \(paymentIDHelp)
    TRADE is one that a provider without a worker has billed. You owe its price
    once you have confirmed it. A confirmation is final.

    Example: confirm 9c1e
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.confirm(id: try parser.paymentID(&reader)))
  }
}

struct DeclineDeclaration: CommandDeclaration {
  let name = "decline"
  let usage = "decline PAYMENT"
  let summary = "Report that you did not receive a payment."
  let details = "\(paymentIDHelp)\n\nExample: decline 9c1e"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.declinePayment, try parser.paymentID(&reader)) { $0.line($1) }
  }
}

struct CorrectDeclaration: CommandDeclaration {
  let name = "correct"
  let usage = "correct NODE AMOUNT [NOTE]"
  let summary = "Adjust a balance in the other node's favour."
  let details = """
    Use it to forgive part of a renter's debt, or to acknowledge a debt of your
    own.

    Example: correct 7f3a 2.50 slow disk
    """
  let needsNetwork = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let node = try parser.nodeID(&reader)
    var request = PaymentRequest()
    request.kind = "correction"
    request.amountMicros = try parser.amount("amount", &reader)
    request.note = reader.rest()
    return .call(API.notePayment, node, body: request) { $0.line($1) }
  }
}

struct WaiveDeclaration: CommandDeclaration {
  let name = "waive"
  let usage = "waive NODE [LEASE]"
  let summary = "Waive charges that a renter has not signed for."
  let details = """
    Without LEASE, it waives the unconfirmed charges of all of the renter's leases
    that have ended. This cannot be undone.

    Example: waive 7f3a 52c1
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let node = try parser.nodeID(&reader)
    let lease = reader.isAtEnd ? nil : try parser.leaseID(&reader)
    return .call(API.waive, node, body: WaiverRequest(lease: lease)) { $0.history($1) }
  }
}

struct PayoutDeclaration: CommandDeclaration {
  let name: String = "payout"
  let usage: String = "payout NODE"
  let summary: String = "Let your wallet pay out the proceeds of a node's claims."
  let details: String = """
    If you accept bank transfers, your wallet waits for this, because a buyer can
    take a transfer back. It releases what has been credited so far.

    Example: payout 7f3a
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.releasePayouts, try parser.nodeID(&reader)) { $0.history($1) }
  }
}

struct AcceptDeclaration: CommandDeclaration {
  let name = "accept"
  let usage = "accept NODE"
  let summary = "Accept a balance that is uncertain after a restore."
  let details = """
    Compare the balance with your own records first. Signed documents that arrive
    later are still added to it.

    Example: accept 7f3a
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .call(API.acceptBalance, try parser.nodeID(&reader)) { $0.history($1) }
  }
}

struct EarningsDeclaration: CommandDeclaration {
  let name = "earnings"
  let summary = "Show your earnings by month, class and machine."
  let details = "A lease counts toward the month (UTC) in which it is scheduled to end.\n\nExample: earnings"

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .call(API.earnings) { $0.earnings($1) }
  }
}

private let paymentIDHelp = "PAYMENT is an id from `accounts NODE`. Check your bank or wallet first."

private let paymentHelp = """
  pay shows the payment details; it does not move any money. After you have paid,
  record the payment with paid. It is final once the recipient confirms it.

    AMOUNT                 in the market's currency; any excess is a prepayment
    by WAY                 bitcoin, lightning, token, bank or other
    rate RATE from SOURCE  the value of one unit of the currency you pay in
    to ADDRESS             approve the recipient's new address
    reference TEXT         the reference that pay showed; each counts only once
    refund                 mark the payment as a refund
    note TEXT              a note; it takes the rest of the line

  """

extension CommandParser {
  fileprivate func paymentID(_ reader: inout WordReader) throws(CommandError) -> String {
    try identifier(try reader.next("a payment's id"), name: "payment's id", reader)
  }

  fileprivate func payment(_ reader: inout WordReader) throws(CommandError) -> PaymentRequest {
    var request = PaymentRequest()
    if let word = reader.upcoming, !MoneyCommand.parts.contains(word) {
      request.amountMicros = try amount("amount", &reader)
    }
    var seen: Set<String> = []
    while !reader.isAtEnd {
      let part = try reader.next("a payment detail").lowercased()
      guard seen.insert(part).inserted else { throw reader.failure(.repeated(part)) }
      switch part {
      case "by": request.way = try reader.expect("bitcoin", "lightning", "token", "bank", "other")
      case "rate": request.rateMicros = try amount("rate", &reader)
      case "from": request.rateSource = try reader.next("the source of the rate")
      case "to": request.address = try reader.next("the recipient's address")
      case "reference": request.reference = try reader.next("a reference")
      case "refund": request.kind = "refund"
      case "note": request.note = reader.rest()
      default: throw reader.failure(.unknownWord(part, allowed: MoneyCommand.parts))
      }
    }
    return request
  }

  func amount(_ name: String, _ reader: inout WordReader) throws(CommandError) -> Int64 {
    let word = try reader.next("the \(name)")
    guard let micros = TypedNumber.micros(word[...]), micros > 0 else {
      throw reader.failure(.notAllowed(name: name, value: word, allowed: "more than 0 \(currency), such as 12.50"))
    }
    _ = reader.accept(currency)
    return micros
  }
}
