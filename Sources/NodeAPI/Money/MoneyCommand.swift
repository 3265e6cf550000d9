import Market

/// A parsed line about money.
public enum MoneyCommand: Hashable, Sendable {
  /// `accounts`.
  case accounts
  /// `accounts NODE`.
  case account(String)
  /// `pay NODE …`.
  case pay(String, PaymentRequest)
  /// `paid NODE …` or `correct NODE …`.
  case note(String, PaymentRequest)
  /// `confirm PAYMENT` or `decline PAYMENT`.
  case answer(String, hasCome: Bool)
  /// `lease LEASE sign`.
  case sign(lease: String)
  /// `waive NODE [LEASE]`.
  case waive(String, lease: String?)
  /// `accept NODE`.
  case accept(String)
  /// `earnings`.
  case earnings

  /// The words that begin the parts of a payment.
  static let parts = ["by", "rate", "from", "to", "reference", "refund", "note"]
}

extension CommandTopic {
  /// Commands for accounts and payments.
  package static let money = CommandTopic([
    WalletDeclaration(), AccountsDeclaration(), PayDeclaration(), PaidDeclaration(), ConfirmDeclaration(),
    DeclineDeclaration(),
    CorrectDeclaration(), WaiveDeclaration(), AcceptDeclaration(), EarningsDeclaration(), InvoicesDeclaration(),
  ])
}

struct AccountsDeclaration: CommandDeclaration {
  let name = "accounts"
  let usage = "accounts [NODE]"
  let summary = "Show what is owed and paid, or the history with one node."
  let details =
    "A balance is what both nodes have signed. What only one has signed is claimed.\n\nExample: accounts 7f3a"
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(reader.isAtEnd ? .accounts : .account(try parser.nodeID(&reader)))
  }
}

struct PayDeclaration: CommandDeclaration {
  let name = "pay"
  let usage = "pay NODE [AMOUNT] [by WAY] […]"
  let summary = "Show how to pay a node, as a link and a QR code."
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
  let summary = "Note a payment that you have made."
  let details = paymentHelp + "\nExample: paid 7f3a 50 by bank reference GPU-1"
  let needsNetwork = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.note(try parser.nodeID(&reader), try parser.payment(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? [] : MoneyCommand.parts
  }
}

struct ConfirmDeclaration: CommandDeclaration {
  let name = "confirm"
  let usage = "confirm PAYMENT"
  let summary = "Sign that a payment has come, which makes it final."
  let details = "\(paymentIDHelp)\n\nExample: confirm 9c1e"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.answer(try parser.paymentID(&reader), hasCome: true))
  }
}

struct DeclineDeclaration: CommandDeclaration {
  let name = "decline"
  let usage = "decline PAYMENT"
  let summary = "Sign that a payment has not come."
  let details = "\(paymentIDHelp)\n\nExample: decline 9c1e"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.answer(try parser.paymentID(&reader), hasCome: false))
  }
}

struct CorrectDeclaration: CommandDeclaration {
  let name = "correct"
  let usage = "correct NODE AMOUNT [NOTE]"
  let summary = "Change an account in the other node's favour."
  let details =
    "It lets a renter off a part of its debt, or admits a debt of your own.\n\nExample: correct 7f3a 2.50 slow disk"
  let needsNetwork = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let node = try parser.nodeID(&reader)
    var request = PaymentRequest()
    request.kind = "correction"
    request.amountMicros = try parser.amount("amount", &reader)
    request.note = reader.rest()
    return .money(.note(node, request))
  }
}

struct WaiveDeclaration: CommandDeclaration {
  let name = "waive"
  let usage = "waive NODE [LEASE]"
  let summary = "Give up what you claim from a renter beyond what it has signed."
  let details =
    "Without LEASE, it waives the claims of all leases that are over. This cannot be undone.\n\nExample: waive 7f3a 52c1"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let node = try parser.nodeID(&reader)
    return .money(.waive(node, lease: reader.isAtEnd ? nil : try parser.leaseID(&reader)))
  }
}

struct AcceptDeclaration: CommandDeclaration {
  let name = "accept"
  let usage = "accept NODE"
  let summary = "Accept a balance that is in doubt after a restore."
  let details =
    "Compare it with your own records first. Documents that arrive later are still added.\n\nExample: accept 7f3a"

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .money(.accept(try parser.nodeID(&reader)))
  }
}

struct EarningsDeclaration: CommandDeclaration {
  let name = "earnings"
  let usage = "earnings"
  let summary = "Show what your GPUs have earned, by month, class and machine."
  let details = "A lease counts in the month in which its window ends, in UTC.\n\nExample: earnings"

  func parse(_ reader: inout WordReader, with parser: CommandParser) -> Command {
    .money(.earnings)
  }
}

private let paymentIDHelp = "PAYMENT is the id that accounts NODE shows. Look at your wallet or bank first."

private let paymentHelp = """
  pay shows how to pay and moves no money. paid signs that you have paid;
  the payment is final when the payee confirms it.

    AMOUNT                 in the market's currency; more than is owed pays ahead
    by WAY                 bitcoin, lightning, token, bank or other
    rate RATE from SOURCE  what a unit of the way's currency is worth
    to ADDRESS             agrees to a new address of the payee
    reference TEXT         the one that pay has shown; it counts once
    refund                 money that you give back
    note TEXT              the rest of the line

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
      let part = try reader.next("a part of the payment").lowercased()
      guard seen.insert(part).inserted else { throw reader.failure(.repeated(part)) }
      switch part {
      case "by": request.way = try reader.expect("bitcoin", "lightning", "token", "bank", "other")
      case "rate": request.rateMicros = try amount("rate", &reader)
      case "from": request.rateSource = try reader.next("where the rate is from")
      case "to": request.address = try reader.next("the payee's address")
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
