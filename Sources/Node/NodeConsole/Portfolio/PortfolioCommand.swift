import Market
import NodeAPI

/// A parsed line about resales, shares, pledges or evidence.
public enum PortfolioCommand: Hashable, Sendable {
  /// `holdings`: with `all`, also the claims that were closed long ago; with a node, only what concerns that provider.
  case holdings(isAll: Bool, provider: String?)
  /// `resell`, `pledge` or `share`.
  case grant(ClaimRequest)
  /// `resell LEASE off`.
  case stopReselling(lease: String)
  /// `claim CLAIM ACTION`.
  case instruct(claim: String, ClaimInstructionRequest)
  /// `prove`, with the file to write.
  case prove(EvidenceSubject, file: String?)
}

extension CommandTopic {
  /// Commands that treat GPU hours as an asset.
  package static let portfolio = CommandTopic(
    name: "assets", title: "Reselling and financing",
    commands: [
      HoldingsDeclaration(), ResellDeclaration(), PledgeDeclaration(), ShareDeclaration(), ClaimDeclaration(),
      ProveDeclaration(),
    ])
}

struct HoldingsDeclaration: CommandDeclaration {
  let name = "holdings"
  let usage = "holdings [all | NODE]"
  let summary = "Show your hours, resales, shares and pledges."
  let details = """
    Lists what you hold and what it is worth. With all, it includes claims that
    closed more than 30 days ago.

    With NODE, it connects to that provider, fetches the claims it has offered you,
    and shows how much of its earnings it has promised.

    Example: holdings
    Example: holdings 7f3a
    """
  let isWatchable = true
  let firstWords = ["all"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    if reader.accept("all") { return .portfolio(.holdings(isAll: true, provider: nil)) }
    return .portfolio(.holdings(isAll: false, provider: reader.isAtEnd ? nil : try parser.nodeID(&reader)))
  }
}

struct ResellDeclaration: CommandDeclaration {
  private static let keywords = ["at", "gpus", "from", "until", "through", "for"]

  let name = "resell"
  let usage = "resell LEASE at PRICE [gpus N] [from TIME] [until TIME | for DURATION] | off"
  let summary = "Resell all or part of a lease."
  let details = """
    The provider offers the hours for you, even while your node is off. You keep
    any hours that do not sell. For hours that sell, you still owe the lease's
    price, and you receive the buyer's payment minus the provider's fee.

    If the lease already has hours on sale, give only a price to change their
    price, or off to withdraw them.

    Example: resell 52c1 at 2.60
    Example: resell 52c1 at 2.60 gpus 4 from tomorrow 9:00 for 12h
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let lease = try parser.leaseID(&reader)
    if reader.accept("off") { return .portfolio(.stopReselling(lease: lease)) }
    var clauses = ClaimClauses(.resale, keywords: Self.keywords, parser: parser)
    clauses.request.lease = lease
    while let keyword = try clauses.nextKeyword(&reader) {
      switch keyword {
      case "at": clauses.request.askMicros = try parser.price(&reader)
      case "until": clauses.end = .time(try reader.time())
      case "through": clauses.end = .lastDay(try reader.time())
      case "for": clauses.end = .duration(try reader.duration())
      default: try clauses.readHours(keyword, &reader)
      }
    }
    try clauses.require("at", as: "a price", reader, in: self)
    let ends = ["until", "through", "for"].filter(clauses.has)
    guard ends.count <= 1 else {
      throw reader.failure(.conflict(ends[0], ends[1], both: "when the hours end"))
    }
    return .portfolio(.grant(try clauses.resolved(reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.leases }
    return completion.unusedKeywords(Self.keywords, after: arguments.dropFirst())
      + (arguments.count == 1 ? ["off"] : [])
  }
}

struct PledgeDeclaration: CommandDeclaration {
  private static let keywords = ["to", "until", "for", "repay", "warn", "at", "gpus", "from"]

  let name = "pledge"
  let usage = "pledge LEASE to NODE until TIME for AMOUNT [repay AMOUNT] [warn PERCENT] […]"
  let summary = "Borrow against a lease that you have paid for."
  let details = """
    The collateral is the lease's free hours after the due date. The lender pays
    the loan to the provider, which passes it on to you.

      to NODE       the lender
      until TIME    the due date, such as 2027-03-01
      for AMOUNT    the amount to borrow
      repay AMOUNT  the amount to repay, with interest (default: the loan)
      warn PERCENT  warn both parties when the hours are worth less than this
                    percentage of the debt (default: 120%)
      at PRICE      the opening price if the hours are sold because you did not
                    repay (default: the lease's price)
      gpus N        pledge only this many GPUs
      from TIME     pledge only the hours after this time

    Example: pledge 52c1 to 9c1e until 2027-03-01 for 500 repay 520
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    var clauses = ClaimClauses(.pledge, keywords: Self.keywords, parser: parser)
    clauses.request.lease = try parser.leaseID(&reader)
    while let keyword = try clauses.nextKeyword(&reader) {
      switch keyword {
      case "to": clauses.request.node = try parser.nodeID(&reader)
      case "until": clauses.due = try reader.time()
      case "for": clauses.request.priceMicros = try parser.amount("loan", &reader)
      case "repay": clauses.request.capMicros = try parser.amount("debt", &reader)
      case "at": clauses.request.askMicros = try parser.price(&reader)
      case "warn":
        _ = reader.accept("at")
        clauses.request.warningBasisPoints = try reader.percentage("ratio", in: 0...100_000)
      default: try clauses.readHours(keyword, &reader)
      }
    }
    try clauses.require("to", as: "a lender", reader, in: self)
    try clauses.require("until", as: "a due date", reader, in: self)
    try clauses.require("for", as: "an amount", reader, in: self)
    return .portfolio(.grant(try clauses.resolved(reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.leases : completion.unusedKeywords(Self.keywords, after: arguments.dropFirst())
  }
}

struct ShareDeclaration: CommandDeclaration {
  private static let keywords = ["of", "on", "with", "for", "from", "up", "at"]

  let name = "share"
  let usage = "share PERCENT of all|CLASS with NODE for DURATION [up to AMOUNT] [at AMOUNT]"
  let summary = "Offer an investor a share of your earnings."
  let details = """
    The investor or co-owner accepts or declines with `claim`. The share takes
    effect once they have paid its price.

      of all|CLASS  the earnings of all your GPUs, or of one class
      on MACHINE    only the earnings of one machine in your cluster
      for DURATION  such as 12 months, 2 years or 90d
      from TIME     the start of the period (default: now)
      up to AMOUNT  the most that the other node can receive
      at AMOUNT     the price that it pays you for the share

    Example: share 30% of all with 9c1e for 12 months up to 5000 at 4000
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    var clauses = ClaimClauses(.share, keywords: Self.keywords, parser: parser)
    clauses.request.basisPoints = try reader.percentage("share", in: 1...10_000)
    while let keyword = try clauses.nextKeyword(&reader) {
      switch keyword {
      case "of":
        guard !reader.accept("all") else { continue }
        clauses.request.gpuClass = try parser.gpuClass(try reader.next("all, or a GPU class"), reader)
      case "on": clauses.request.machine = try reader.next("the machine")
      case "with": clauses.request.node = try parser.nodeID(&reader)
      case "for": clauses.end = try clauses.period(&reader)
      case "at": clauses.request.priceMicros = try parser.amount("price", &reader)
      case "up":
        _ = try reader.expect("to")
        clauses.request.capMicros = try parser.amount("cap", &reader)
      default: try clauses.readHours(keyword, &reader)
      }
    }
    try clauses.require("of", as: "the earnings", reader, in: self)
    try clauses.require("with", as: "the other node", reader, in: self)
    try clauses.require("for", as: "a duration", reader, in: self)
    return .portfolio(.grant(try clauses.resolved(reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    switch arguments.last {
    case nil: []
    case "of": ["all"] + completion.gpuClasses
    case "up": ["to"]
    default: completion.unusedKeywords(Self.keywords, after: arguments.dropFirst())
    }
  }
}

struct ClaimDeclaration: CommandDeclaration {
  let name = "claim"
  let usage = "claim CLAIM [accept | decline | withdraw | reprice PRICE | repay | foreclose | transfer NODE]"
  let summary = "Show or manage a resale, a share or a pledge."
  let details = """
    CLAIM is an id from `holdings`, or at least its first 4 digits.

      accept, decline  answer a share or a pledge that you were offered
      withdraw         withdraw a resale, or an offer that is not in effect yet
      reprice PRICE    change the price of a resale
      repay            repay a loan and release the pledged hours
      foreclose        sell the hours of an overdue pledge
      transfer NODE    offer your share to another node

    Example: claim 3f2a
    Example: claim 3f2a accept
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.identifier(try reader.next("a claim's id"), name: "claim's id", reader)
    guard !reader.isAtEnd else { return .call(API.claim, id) { $0.claim($1) } }
    let action: ClaimDocument.Action = try reader.choice("an action")
    var request = ClaimInstructionRequest(action)
    if action == .reprice { request.askMicros = try parser.price(&reader) }
    if action == .transfer {
      _ = reader.accept("to")
      request.node = try parser.nodeID(&reader)
    }
    return .portfolio(.instruct(claim: id, request))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.count == 1 ? ClaimDocument.Action.allCases.map(\.rawValue) : []
  }
}

struct ProveDeclaration: CommandDeclaration {
  let name = "prove"
  let usage = "prove LEASE | CLAIM | MONTH [until MONTH] [to FILE]"
  let summary = "Write an evidence file that others can verify."
  let details = """
    The file covers a lease, a claim, or one or more months of your business. It is
    a web page with charts, and anyone can check it offline with `verify`. If FILE
    ends in .json, it contains only the data. It replaces an earlier evidence file
    of that name, and nothing else.

    The file reveals your counterparties' ids, and the prices and measurements of
    the leases.

    Example: prove 52c1
    Example: prove 2026-10 until 2026-12 to quarter.html
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let word = PlainText.withHyphens(try reader.next("a lease, a claim or a month"))
    let subject: EvidenceSubject
    if let first = Month(word) {
      let last = reader.accept("until") ? try month(&reader, from: first) : first
      subject = .period(startMs: first.times.lowerBound, endMs: last.times.upperBound)
    } else {
      subject = .id(try parser.identifier(LeaseDocument.digits(of: word), name: "lease, claim or month", reader))
    }
    guard !reader.isAtEnd else { return .portfolio(.prove(subject, file: nil)) }
    _ = try reader.expect("to")
    return .portfolio(.prove(subject, file: try reader.next("a file's path")))
  }

  private func month(_ reader: inout WordReader, from first: Month) throws(CommandError) -> Month {
    let word = PlainText.withHyphens(try reader.next(Month.allowed))
    guard let month = Month(word), month >= first else {
      throw reader.failure(.notAllowed(name: "last month", value: word, allowed: "\(first) or later"))
    }
    return month
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.leases : []
  }
}
