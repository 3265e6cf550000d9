import Market
import NodeAPI
import WorkerProtocol

/// A parsed line about leases.
public enum LeaseCommand: Hashable, Sendable {
  /// `leases`: those whose window is not over, or all.
  case list(isAll: Bool)
  /// Lists the rentals, also for programs.
  case listRentals(isAll: Bool)
  /// `lease LEASE`.
  case show(String)
  /// `lease LEASE image NAME …`: changes what a lease runs.
  case setUp(lease: String, SetupDraft)
  /// `lease LEASE log`.
  case log(String)
  /// `lease LEASE results`.
  case results(String)
  /// `lease LEASE discard`.
  case discard(String)
  /// `lease LEASE erase`.
  case erase(String)
  /// `lease LEASE restart`.
  case restart(String)
  /// `lease LEASE download LINK`.
  case download(lease: String, DownloadRequest)
  /// `lease LEASE load`.
  case load(String)
  /// `lease LEASE check`.
  case check(String)
  /// `lease LEASE report TEXT`.
  case report(lease: String, note: String)
  /// `extend LEASE by DURATION`, with or without a price.
  case extend(lease: String, milliseconds: TimeSpan, priceMicros: Int64?)
  /// `end LEASE`.
  case end(lease: String, note: String?)
}

extension CommandTopic {
  /// Commands for the leases that this node rents or rents out.
  package static let leases = CommandTopic(
    name: "renting", title: "Leases",
    commands: [
      LeasesDeclaration(), RentalsDeclaration(), LeaseDeclaration(), ExtendDeclaration(), EndDeclaration(),
    ])
}

struct LeasesDeclaration: CommandDeclaration {
  let name = "leases"
  let isForMembers: Bool = true
  let usage = "leases [all]"
  let summary = "List the machines you rent or rent out."
  let details = """
    Lists each current and upcoming machine once, however often it was extended.
    With all, it also lists those that ended in the last week. With --json, each
    extension is an element of its own, and `rentals` joins them. To open a shell,
    run `p2pnode ssh LEASE`.

    Example: leases
    Example: leases all
    """
  let isWatchable = true
  let firstWords = ["all"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .lease(.list(isAll: try parser.scope(&reader) == .all))
  }
}

struct RentalsDeclaration: CommandDeclaration {
  let name: String = "rentals"
  let isForMembers: Bool = true
  let usage: String = "rentals [all]"
  let summary: String = "Like leases, with one JSON element for each machine."
  let details: String = """
    A rental is a lease with its extensions. This shows what `leases` shows, and
    with --json it has the same rows.

    Example: rentals
    Example: rentals all
    """
  let isWatchable: Bool = true
  let firstWords: [String] = ["all"]

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    .lease(.listRentals(isAll: try parser.scope(&reader) == .all))
  }
}

struct LeaseDeclaration: CommandDeclaration {
  /// The words after a lease's name that do not change what it runs.
  private enum Action: String, CaseIterable {
    case log, restart, download, load, check, sign, report, results, discard, erase
  }

  let name = "lease"
  let asks: Bool = true
  let isForMembers: Bool = true
  let usage =
    "lease LEASE [template NAME] [image NAME] [command TEXT] … | download LINK | log | restart | load | check | sign | report TEXT"
  let summary = "Show a lease, change what it runs, or read its log."
  let details = """
    \(leaseIDHelp)
    Changing the image, the command or a variable stops your programs, and asks
    first in a terminal. Another image keeps only /workspace and your home.

      template NAME        one that `p2pnode templates` lists, or a file
      image NAME           a container image from any registry
      command TEXT         the start command, in quotes
      port NUMBER          add a port for `p2pnode open` to forward; repeatable
      env NAME=VALUE       a variable for the start command and shells; repeatable
      key LINE             authorize another SSH public key, in quotes
      stop-idle SPAN       end the lease after this long without use, or never
      unattended           keep the lease running while your node is off; you agree
                           to pay for time that your node could not check
      without PART[,PART]  remove image, command, port, env, unattended, a variable
      download LINK        have the machine fetch a model; its workspace keeps the
        [to FOLDER]        link instead of the file. TEXT is your token for
        [token TEXT]       Hugging Face or Civitai
      log                  show the end of the start command's output
      restart              stop the start command and run it again, in place
      load                 show GPU utilization
      check                check again that the GPUs are the ones you rented
      sign                 accept usage that your node has refused to sign for
      report TEXT          report a problem with the machine to the provider
      results              show where its saved files are; a member downloads them
      discard              delete those files from the node's computer
      erase                after the end, have the provider erase its copy now
    Example: lease 52c1
    Example: lease 52c1 image python:3.12 command "python3 train.py" env EPOCHS=3
    Example: lease 52c1 download https://example.org/style.safetensors to loras
    """
  let keepsDashes = true

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.leaseID(&reader)
    if reader.isAtEnd { return .lease(.show(id)) }
    if reader.upcoming.flatMap(SetupDraft.Part.init(rawValue:)) != nil {
      return .lease(.setUp(lease: id, try setup(&reader)))
    }
    let word = try reader.next("an action")
    guard let action = Action(rawValue: word.lowercased()) else {
      let allowed = SetupDraft.Part.allCases.map(\.rawValue) + Action.allCases.map(\.rawValue)
      throw reader.failure(.unknownWord(word, allowed: allowed))
    }
    switch action {
    case .log: return .lease(.log(id))
    case .results: return .lease(.results(id))
    case .discard: return .lease(.discard(id))
    case .erase: return .lease(.erase(id))
    case .restart: return .lease(.restart(id))
    case .download: return .lease(.download(lease: id, try download(&reader)))
    case .load: return .lease(.load(id))
    case .check: return .lease(.check(id))
    case .sign: return .money(.sign(lease: id))
    case .report:
      guard let note = reader.rest() else {
        throw reader.failure(.missing("a description of the problem", after: action.rawValue), at: reader.position)
      }
      return .lease(.report(lease: id, note: note))
    }
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    guard !arguments.isEmpty else { return completion.leases }
    let parts = SetupDraft.Part.allCases.map(\.rawValue)
    guard let last = arguments.dropFirst().last else { return parts + Action.allCases.map(\.rawValue) }
    switch SetupDraft.Part(rawValue: last) {
    case .template: return StockImage.allCases.map(\.rawValue)
    case .without: return SetupDraft.removable
    case .unattended: return parts
    case .some: return []
    case nil: return Action(rawValue: arguments[1]) == nil ? parts : []
    }
  }

  private func download(_ reader: inout WordReader) throws(CommandError) -> DownloadRequest {
    var request = DownloadRequest(link: try reader.next("a link"))
    while !reader.isAtEnd {
      if request.token == nil, reader.accept("token") {
        request.token = try reader.next("the token")
      } else if request.target == nil {
        _ = reader.accept("to")
        request.target = try reader.next("a folder")
      } else {
        break
      }
    }
    return request
  }

  private func setup(_ reader: inout WordReader) throws(CommandError) -> SetupDraft {
    var draft = SetupDraft()
    while !reader.isAtEnd {
      let part: SetupDraft.Part = try reader.choice("a setting such as image or env")
      let word = reader.words[reader.position - 1]
      switch part {
      case .template:
        guard draft.template == nil else { throw reader.failure(.repeated(word)) }
        draft.template = try reader.next("a template's name")
      case .image:
        guard draft.image == nil else { throw reader.failure(.repeated(word)) }
        draft.image = try reader.next("an image's name")
      case .command:
        guard draft.command == nil else { throw reader.failure(.repeated(word)) }
        draft.command = try reader.next("the start command")
      case .port:
        guard draft.ports.count < LeaseTool.maximumPorts else { throw reader.failure(.repeated(word)) }
        draft.ports.append(Int(try reader.number("port", in: 1...65_535)))
      case .env:
        let variable = try reader.next("a variable, NAME=VALUE")
        guard let sign = variable.firstIndex(of: "="), sign != variable.startIndex else {
          throw reader.failure(.notAllowed(name: "variable", value: variable, allowed: "NAME=VALUE"))
        }
        draft.environment[String(variable[..<sign])] = String(variable[variable.index(after: sign)...])
      case .key:
        let allowed = "\(SSHPublicKey.allowed), quoted"
        draft.keys.append(try reader.value("key", expecting: "a public key", allowed: allowed) { SSHPublicKey($0) })
      case .stopIdle:
        draft.idleLimitMs = try idleLimitMs(&reader)
      case .unattended:
        draft.becomesUnattended = true
      case .without:
        try reader.list("the setting to remove") { part, _ in draft.removed.append(part) }
      }
    }
    return draft
  }

  private func idleLimitMs(_ reader: inout WordReader) throws(CommandError) -> TimeSpan {
    if reader.accept("never") { return IdleLimit.neverMs }
    let typed = reader.upcoming ?? ""
    let limitMs = try reader.duration()
    guard IdleLimit.allowedMs.contains(limitMs) else {
      throw reader.failure(.notAllowed(name: "idle limit", value: typed, allowed: "1m to 30d, or never"))
    }
    return limitMs
  }
}

struct ExtendDeclaration: CommandDeclaration {
  let name = "extend"
  let asks: Bool = true
  let isForMembers: Bool = true
  let usage = "extend LEASE by DURATION [at PRICE]"
  let summary = "Extend a lease, keeping its machine and files."
  let details = """
    \(leaseIDHelp)
    Buys the hours right after the lease from the same provider. In a terminal, it
    shows the price and asks first. PRICE is the most you will pay per GPU-hour. A
    script needs it to accept a price that has risen by more than a quarter.

    Example: extend 52c1 by 2h
    Example: extend 52c1 by 2h at 0.50
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let id = try parser.leaseID(&reader)
    _ = reader.accept("by")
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
  let asks: Bool = true
  let isForMembers: Bool = true
  let usage = "end LEASE [NOTE]"
  let summary = "End a lease early."
  let details = """
    \(leaseIDHelp)
    Everything on the machine stops, and you lose the remaining time, including
    all extensions. A job stops. The command waits until your files are saved,
    and fails if they are not. The name of an extension that has not begun
    cancels only that one and those after it. NOTE tells the other party why.

    It costs the time used, or the time for which you held the booking before it
    began, whichever is longer. The first ten minutes of holding are free.
    After those, a provider without a worker bills all hours, and others may too.
    If you have to pay for the remaining hours anyway, you can resell them. In a
    terminal, end offers that if the provider resells. Otherwise, run resell first.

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

private let leaseIDHelp = "LEASE is a name from `leases` or `workspaces`, or the first 4 digits of an id."

extension CommandParser {
  /// A lease's name, its id or the first digits of that, or a workspace's name.
  func leaseID(_ reader: inout WordReader) throws(CommandError) -> String {
    let word = LeaseDocument.digits(of: try reader.next("a lease's name"))
    guard IdentifierPrefix(word.lowercased()) == nil, WorkspaceDocument.isName(word) else {
      return try identifier(word, name: "lease's name", reader)
    }
    return word
  }
}
