import Foundation
import Market

/// A parsed line about standing offers or power.
public enum StandingLine: Hashable, Sendable {
  /// `standing`, with or without a change.
  case week(StandingRequest?)
  /// `standing why [CLASS]`.
  case why(gpuClass: String?)
  /// `shed now` or `shed for DURATION`.
  case shed(ShedRequest)
  /// `shed off`.
  case endShed
  /// `shed`.
  case reports

  /// The word that makes a line a dry run.
  public static let dryRun = "--dry-run"
}

extension StandingOfferDocument {
  /// The keys in `config.yaml`, each with the word that begins its part of a line.
  package static let parts: [(key: String, word: String)] = [
    ("gpus", "gpus"), ("price", "at"), ("least", "least"), ("ahead", "ahead"), ("hours", "hours"),
    ("shortest", "shortest"), ("region", "in"),
  ]

  /// One from its values by their keys.
  package init(_ values: [String: String]) throws(ValueError) {
    if let key = values.keys.sorted().first(where: { !Self.parts.map(\.key).contains($0) }) {
      throw ValueError("key", key, allowed: Self.parts.map(\.key).joined(separator: ", "))
    }
    self.init(gpus: values["gpus"] ?? "all", price: values["price"] ?? "")
    (least, ahead, hours) = (values["least"], values["ahead"], values["hours"])
    (shortest, region) = (values["shortest"], values["region"])
  }

  /// One from a line such as `all at 2.10 ahead 7d`.
  package init(line: String) throws(ValueError) {
    var (key, values) = ("gpus", [String: [Substring]]())
    for word in line.replacing("at least ", with: "least ").split(whereSeparator: \.isWhitespace) {
      if let part = Self.parts.first(where: { [$0.key, $0.word].contains(word.lowercased()) }) {
        key = part.key
        guard values.updateValue([], forKey: key) == nil else {
          throw ValueError("line", line, allowed: "\(word) once")
        }
      } else {
        values[key, default: []].append(word)
      }
    }
    try self.init(values.mapValues { $0.joined(separator: " ").trimmingCharacters(in: [","]) })
  }

  /// What it states, in the order of ``parts``.
  package var values: [(key: String, word: String, text: String)] {
    zip(Self.parts, [gpus, price, least, ahead, hours, shortest, region]).compactMap { part, text in
      text.map { (part.key, part.word, $0) }
    }
  }

  /// As it is typed after `standing`.
  package var line: String { values.flatMap { [$0.word, $0.text] }.dropFirst().joined(separator: " ") }
}

extension CommandParser {
  func standing(_ whole: inout WordReader) throws(CommandError) -> StandingLine {
    guard whole.rest() != nil else { return .week(nil) }
    var reader = WordReader(whole.words.filter { $0 != StandingLine.dryRun })
    var change = StandingRequest()
    if reader.words != whole.words { change.dryRun = true }
    if reader.accept("why") {
      guard let name = reader.rest() else { return .why(gpuClass: nil) }
      return .why(gpuClass: try gpuClass(name, reader))
    } else if reader.accept("remove") {
      if reader.accept("all") {
        change.offers = []
      } else {
        change.remove = Int(try reader.number("number of the standing offer", in: 1...(.max)))
      }
    } else if reader.accept("power") {
      change.powerPrice = try setting("the price of a kWh", &reader)
    } else if reader.accept("idle") {
      change.idleEarns = try setting("what a GPU-hour of idle work earns", &reader)
    } else if !reader.accept("reload"), let line = reader.rest() {
      do { change.set = try StandingOfferDocument(line: line) } catch {
        throw reader.failure(.notAllowed(name: error.name, value: error.value, allowed: error.allowed))
      }
    }
    try reader.finish(.standing)
    return .week(change)
  }

  private func setting(_ what: String, _ reader: inout WordReader) throws(CommandError) -> String {
    if reader.accept("none") { return "" }
    return [try reader.next(what), reader.rest()].compactMap { $0 }.joined(separator: " ")
  }

  func shed(_ reader: inout WordReader) throws(CommandError) -> StandingLine {
    guard !reader.isAtEnd else { return .reports }
    let word = try reader.expect("now", "for", "off")
    if word == "off" { return .endShed }
    var request = ShedRequest()
    if word == "for" || reader.accept("for") { request.durationMs = try reader.duration() }
    request.note = reader.rest()
    return .shed(request)
  }
}

extension CommandName {
  static let standingDetails = """
    Alone it shows the next week of each GPU. A change is written to config.yaml.
      GPUS               all, a number, a class, or a number and a class
      at PRICE           2.10, index - 3% or cost + 15%
      least PRICE        1.50, cost, or 1.50 and cost
      ahead DURATION     how far ahead hours are on sale; 7d when left out
      hours HOURS        such as 22:00-08:00, Sat, Sun; always when left out
      shortest DURATION  the shortest lease
      in REGION          where the GPUs are
      --dry-run          shows what it would offer, and would have earned
    In the place of an offer:
      why [CLASS]        why each hour has its price
      remove NUMBER      or: remove all
      power PRICE        the price of a kWh, or none
      idle PRICE         what a GPU-hour of idle work earns, or none
      reload             takes what config.yaml says now
    Example: standing all at 2.10 least cost hours 22:00-08:00, Sat, Sun
    """

  static let shedDetails = """
    Leases go on. Standing offers come back afterwards; offers placed by hand
    lose the hours of the event. Alone it lists the signed reports, which
    --json prints and verify checks.
    Example: shed for 2h asked by the grid
    """
}
