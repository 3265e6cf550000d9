import Market

/// A parsed line about resales, shares, pledges or evidence.
public enum PortfolioCommand: Hashable, Sendable {
  /// `holdings`: with `all`, also the claims that were closed long ago; with a node, only what concerns that provider.
  case holdings(isAll: Bool, provider: String?)
  /// `resell`, `pledge` or `share`.
  case grant(ClaimRequest)
  /// `resell LEASE off`.
  case stopReselling(lease: String)
  /// `claim CLAIM`.
  case show(claim: String)
  /// `claim CLAIM ACTION`.
  case instruct(claim: String, ClaimInstructionRequest)
  /// `prove`, with the file to write.
  case prove(EvidenceSubject, file: String?)
}

extension CommandTopic {
  /// Commands that treat GPU hours as an asset.
  package static let portfolio = CommandTopic([
    HoldingsDeclaration(), ResellDeclaration(), PledgeDeclaration(), ShareDeclaration(), ClaimDeclaration(),
    ProveDeclaration(),
  ])
}

struct HoldingsDeclaration: CommandDeclaration {
  let name = "holdings"
  let usage = "holdings [all | NODE]"
  let summary = "Show the hours you hold, their value, and your resales, shares and pledges."
  let details = """
    With all, it also lists the claims that were closed more than 30 days ago. With NODE, it connects to that provider, \
    fetches what it has offered you, and shows how much of its earnings it has promised.
    Example: holdings
    Example: holdings 7f3a
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    if reader.accept("all") { return .portfolio(.holdings(isAll: true, provider: nil)) }
    return .portfolio(.holdings(isAll: false, provider: reader.isAtEnd ? nil : try parser.nodeID(&reader)))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["all"] : []
  }
}

struct ResellDeclaration: CommandDeclaration {
  private static let keywords = ["at", "gpus", "from", "until", "for"]

  let name = "resell"
  let usage = "resell LEASE at PRICE [gpus N] [from TIME] [until TIME | for DURATION] | off"
  let summary = "Put a lease, or a part of it, back on the market."
  let details = """
    The provider offers the hours for you, also while your node is off. You keep what is not sold. For what is sold you \
    still owe the lease's price, and you get the buyer's payment less the provider's fee.
    When the lease already has hours on sale, a line with nothing but a price changes their price, and off withdraws them.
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
      case "until": clauses.end = .time(try clauses.time(&reader))
      case "for": clauses.end = .duration(try reader.duration())
      default: try clauses.readHours(keyword, &reader)
      }
    }
    try clauses.require("at", as: "a price", reader, in: self)
    guard !clauses.has("until") || !clauses.has("for") else {
      throw reader.failure(.conflict("until", "for", both: "when the hours end"))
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
  let summary = "Borrow against the hours of a lease that you have paid for."
  let details = """
    It pledges the lease's free hours after the due date. The lender pays the loan to the provider, which passes it on.
    to NODE        the lender
    until TIME     the due date, such as 2027-03-01
    for AMOUNT     the loan
    repay AMOUNT   the debt, with interest; without it, the loan
    warn PERCENT   warn both when the hours are worth less than this part of the debt; 120% by default
    at PRICE       where the sale opens after a default; without it, the lease's price
    gpus N         only so many GPUs
    from TIME      only the hours from then on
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
      case "until": clauses.due = try clauses.time(&reader)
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
  let summary = "Offer an investor or a co-owner a part of what your GPUs earn."
  let details = """
    The other node accepts or declines with claim. The share is in force once it has paid the price.
    of all|CLASS   the earnings of all GPUs, or of one class
    on MACHINE     only what one machine of your cluster earns
    for DURATION   such as 12 months, 2 years or 90d
    from TIME      when the period begins; without it, now
    up to AMOUNT   the most that the other node receives
    at AMOUNT      what it pays you for the share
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
  let summary = "Show a resale, a share or a pledge, or act on it."
  let details = """
    CLAIM is the id that holdings shows, or its first 4 or more digits.
    accept, decline   answer a share or a pledge that you are offered
    withdraw          take back a resale, or an offer that is not in force yet
    reprice PRICE     change the price of a resale
    repay             repay a loan, which frees its hours
    foreclose         have the hours of an overdue pledge sold
    transfer NODE     offer your share to another node
    Example: claim 3f2a
    Example: claim 3f2a accept
    """
  let needsNetwork = true
  let splitsShellArguments = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.identifier(try reader.next("a claim's id"), name: "claim's id", reader)
    guard !reader.isAtEnd else { return .portfolio(.show(claim: id)) }
    let word = try reader.next("an action")
    guard let action = ClaimDocument.Action(rawValue: word.lowercased()) else {
      throw reader.failure(.unknownWord(word, allowed: ClaimDocument.Action.allCases.map(\.rawValue)))
    }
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
  let summary = "Write an evidence file for a lease, a claim or months of your business."
  let details = """
    The file is a page with charts, and verify checks it offline. A name that ends in .json gives the data alone. The file \
    shows your counterparties' ids, and the prices and measurements of the leases.
    Example: prove 52c1
    Example: prove 2026-10 until 2026-12 to quarter.html
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let word = PlainText.withHyphens(try reader.next("a lease, a claim or a month"))
    let subject: EvidenceSubject
    if let first = Month(word) {
      let last = reader.accept("until") ? try month(&reader, from: first) : first
      subject = .period(startMs: first.times.lowerBound.milliseconds, endMs: last.times.upperBound.milliseconds)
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
