import Market
import WorkerProtocol

/// A parsed line about leases.
public enum LeaseCommand: Hashable, Sendable {
  /// `leases`: those whose window is not over, or all.
  case list(isAll: Bool)
  /// `lease LEASE`.
  case show(String)
  /// `lease LEASE image NAME …`: changes what a lease runs.
  case setUp(lease: String, SetupDraft)
  /// `lease LEASE log`.
  case log(String)
  /// `lease LEASE load`.
  case load(String)
  /// `lease LEASE check`.
  case check(String)
  /// `lease LEASE report TEXT`.
  case report(lease: String, note: String)
  /// `extend LEASE by DURATION`, with or without a price.
  case extend(lease: String, milliseconds: Int64, priceMicros: Int64?)
  /// `end LEASE`.
  case end(lease: String, note: String?)
}

extension CommandTopic {
  /// Commands for the leases that this node rents or rents out.
  package static let leases = CommandTopic([
    LeasesDeclaration(), LeaseDeclaration(), ExtendDeclaration(), EndDeclaration(),
  ])
}

struct LeasesDeclaration: CommandDeclaration {
  let name = "leases"
  let usage = "leases [all]"
  let summary = "List what you rent and let; with all, also what is over."
  let details = """
    Without a word, the leases whose window is not over; with all, also those of the last week. `p2pnode ssh LEASE` \
    opens a shell.

    Example: leases
    Example: leases all
    """
  let isWatchable = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .lease(.list(isAll: try parser.scope(&reader) == .all))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? ["all"] : []
  }
}

struct LeaseDeclaration: CommandDeclaration {
  /// The words after a lease's name that do not change what it runs.
  private enum Action: String, CaseIterable {
    case log, load, check, sign, report
  }

  let name = "lease"
  let usage = "lease LEASE [template NAME] [image NAME] [command TEXT] … | log | load | check | sign | report TEXT"
  let summary = "Show a lease and how to use it, change what it runs, or show its log."
  let details = """
    \(leaseIDHelp) The words after it change the lease.
    A new image, command or variable restarts its container; /workspace is kept.

      template NAME          pytorch, cuda, vllm (with env MODEL=NAME) or jupyter; they need NVIDIA driver \(LeaseTemplate.pytorch.minimumDriver) or later
      image NAME             an image of any registry
      command TEXT           the start command, quoted
      env NAME=VALUE         a variable for the start command and for shells; several times for several
      key LINE               one more public key that may come in, as a .pub file has it, quoted
      unattended             keep it running while your node is off; your node then signs for time that it has not seen
      without PART[,PART]    take something out: image, command, env, unattended or the name of a variable
      log                    show the end of what the start command has written
      load                   show how busy the GPUs are
      check                  count, name and try the GPUs again
      report TEXT            tell the provider what is wrong with the machine

    Example: lease 52c1
    Example: lease 52c1 image docker.io/library/python:3.12 command "python3 train.py" env EPOCHS=3
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.leaseID(&reader)
    if reader.isAtEnd { return .lease(.show(id)) }
    guard let action = reader.upcoming.flatMap(Action.init(rawValue:)) else {
      return .lease(.setUp(lease: id, try setup(&reader)))
    }
    _ = reader.accept(action.rawValue)
    switch action {
    case .log: return .lease(.log(id))
    case .load: return .lease(.load(id))
    case .check: return .lease(.check(id))
    case .sign: return .money(.sign(lease: id))
    case .report:
      guard let note = reader.rest() else {
        throw reader.failure(.missing("what is wrong", after: action.rawValue), at: reader.position)
      }
      return .lease(.report(lease: id, note: note))
    }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.leases }
    let parts = SetupDraft.Part.allCases.map(\.rawValue)
    guard let last = arguments.dropFirst().last else { return parts + Action.allCases.map(\.rawValue) }
    switch SetupDraft.Part(rawValue: last) {
    case .template: return LeaseTemplate.allCases.map(\.rawValue)
    case .without: return SetupDraft.removable
    case .unattended: return parts
    case .some: return []
    case nil: return Action(rawValue: arguments[1]) == nil ? parts : []
    }
  }

  private func setup(_ reader: inout WordReader) throws(CommandError) -> SetupDraft {
    var draft = SetupDraft()
    while !reader.isAtEnd {
      let word = try reader.next("a part of the setup")
      guard let part = SetupDraft.Part(rawValue: word.lowercased()) else {
        throw reader.failure(.unknownWord(word, allowed: SetupDraft.Part.allCases.map(\.rawValue)))
      }
      switch part {
      case .template:
        guard draft.template == nil else { throw reader.failure(.repeated(word)) }
        let name = try reader.next("a template's name")
        guard let template = LeaseTemplate(rawValue: name.lowercased()) else {
          throw reader.failure(.unknownWord(name, allowed: LeaseTemplate.allCases.map(\.rawValue)))
        }
        draft.template = template
      case .image:
        guard draft.image == nil else { throw reader.failure(.repeated(word)) }
        draft.image = try reader.next("an image's name")
      case .command:
        guard draft.command == nil else { throw reader.failure(.repeated(word)) }
        draft.command = try reader.next("the start command")
      case .env:
        let variable = try reader.next("a variable, NAME=VALUE")
        guard let sign = variable.firstIndex(of: "="), sign != variable.startIndex else {
          throw reader.failure(.notAllowed(name: "variable", value: variable, allowed: "NAME=VALUE"))
        }
        draft.environment[String(variable[..<sign])] = String(variable[variable.index(after: sign)...])
      case .key:
        let line = try reader.next("a public key")
        guard let key = SSHPublicKey(line) else {
          throw reader.failure(.notAllowed(name: "key", value: line, allowed: "\(SSHPublicKey.allowed), quoted"))
        }
        draft.keys.append(key)
      case .unattended:
        draft.becomesUnattended = true
      case .without:
        try reader.list("what to take out") { part, _ in draft.removed.append(part) }
      }
    }
    return draft
  }
}

struct ExtendDeclaration: CommandDeclaration {
  let name = "extend"
  let usage = "extend LEASE by DURATION [at PRICE]"
  let summary = "Buy the hours after a lease; its machine and files go on."
  let details = """
    \(leaseIDHelp) Buys the hours right after it from the same provider, at PRICE or less per GPU-hour; without it, \
    at what they cost now. Nothing is bought when they are not free.

    Example: extend 52c1 by 2h
    Example: extend 52c1 by 2h at 0.50
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.leaseID(&reader)
    _ = try reader.expect("by")
    let milliseconds = try reader.duration()
    var priceMicros: Int64?
    if !reader.isAtEnd {
      _ = try reader.expect("at")
      priceMicros = try parser.price(&reader)
    }
    return .lease(.extend(lease: id, milliseconds: milliseconds, priceMicros: priceMicros))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.leases }
    return completion.unusedKeywords(["by", "at"], after: arguments.dropFirst())
  }
}

struct EndDeclaration: CommandDeclaration {
  let name = "end"
  let usage = "end LEASE [NOTE]"
  let summary = "End a lease before its window is over."
  let details = """
    \(leaseIDHelp) What runs is stopped, and what is left of the window is lost. NOTE tells the other party why.
    Hours that you would owe anyway can be resold: in a terminal, end offers that, and a script runs resell first.

    Example: end 52c1
    Example: end 52c1 "the second GPU is broken"
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.leaseID(&reader)
    return .lease(.end(lease: id, note: reader.rest()))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    arguments.isEmpty ? completion.leases : []
  }
}

private let leaseIDHelp = "LEASE is the name that `leases` shows, or the first 4 or more digits of its id."

extension CommandParser {
  /// A lease's name, its id or the first digits of that.
  func leaseID(_ reader: inout WordReader) throws(CommandError) -> String {
    let word = try reader.next("a lease's name")
    return try identifier(LeaseDocument.digits(of: word), name: "lease's name", reader)
  }
}
