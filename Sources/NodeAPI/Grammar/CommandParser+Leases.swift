import Market

/// The words behind a lease's name that change nothing of what it runs.
enum LeaseWord {
  static let log = "log"
  static let report = "report"
  static let check = "check"
  static let load = "load"
  static let sign = "sign"
  static let all = [log, load, check, sign, report]
}

/// Lines about leases.
extension CommandParser {
  func lease(_ reader: inout WordReader) throws(CommandError) -> Command {
    let id = try leaseID(&reader)
    if reader.isAtEnd { return .lease(id) }
    if reader.accept(LeaseWord.log) { return .leaseLog(id) }
    if reader.accept(LeaseWord.load) { return .leaseLoad(id) }
    if reader.accept(LeaseWord.check) { return .leaseCheck(id) }
    if reader.accept(LeaseWord.sign) { return .money(.sign(lease: id)) }
    if reader.accept(LeaseWord.report) {
      guard let note = reader.rest() else {
        throw reader.failure(.missing("what is wrong", after: LeaseWord.report), at: reader.position)
      }
      return .report(lease: id, note: note)
    }
    return .setUp(lease: id, try setup(&reader))
  }

  func extend(_ reader: inout WordReader) throws(CommandError) -> Command {
    let id = try leaseID(&reader)
    _ = try reader.expect("by")
    let milliseconds = try reader.duration()
    guard !reader.isAtEnd else { return .extend(lease: id, milliseconds: milliseconds, priceMicros: nil) }
    _ = try reader.expect("at")
    return .extend(lease: id, milliseconds: milliseconds, priceMicros: try price(&reader))
  }

  /// A lease's name, its id or the first digits of that.
  func leaseID(_ reader: inout WordReader) throws(CommandError) -> String {
    let word = try reader.next("a lease's name")
    return try identifier(LeaseDocument.digits(of: word), name: "lease's name", reader)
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
      case .without:
        try reader.list("what to take out") { part, _ in draft.removed.append(part) }
      }
    }
    return draft
  }
}
