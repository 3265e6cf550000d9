import Foundation
import Market

extension StandingOfferDocument {
  /// The keys in `config.yaml`, each with the word that begins its part of a line.
  package static let parts: [(key: String, word: String)] = [
    ("gpus", "gpus"), ("price", "at"), ("least", "least"), ("ahead", "ahead"), ("hours", "hours"),
    ("shortest", "shortest"), ("smallest", "smallest"), ("region", "in"), ("machines", "on"),
    ("interruptible", "interruptible"), ("notice", "notice"),
  ]

  /// One from its values by their keys.
  package init(_ values: [String: String]) throws(InvalidValue) {
    if let key = values.keys.sorted().first(where: { !Self.parts.map(\.key).contains($0) }) {
      throw InvalidValue("key", key, allowed: Self.parts.map(\.key).joined(separator: ", "))
    }
    let missingPrice = values["interruptible"] == nil ? "" : Self.noPrice
    self.init(gpus: values["gpus"] ?? "all", price: values["price"] ?? missingPrice)
    interruptible = values["interruptible"]
    notice = values["notice"]
    (least, ahead, hours) = (values["least"], values["ahead"], values["hours"])
    (shortest, region) = (values["shortest"], values["region"])
    smallest = values["smallest"]
    machines = values["machines"]
  }

  /// One from a line such as `all at 2.10 ahead 7d`.
  package init(line: String) throws(InvalidValue) {
    var (key, values) = ("gpus", [String: [Substring]]())
    for word in line.replacing("at least ", with: "least ").split(whereSeparator: \.isWhitespace) {
      if let part = Self.parts.first(where: { [$0.key, $0.word].contains(word.lowercased()) }) {
        key = part.key
        guard values.updateValue([], forKey: key) == nil else {
          throw InvalidValue("line", line, allowed: "\"\(word)\" only once")
        }
      } else {
        values[key, default: []].append(word)
      }
    }
    try self.init(values.mapValues { $0.joined(separator: " ").trimmingCharacters(in: [","]) })
  }

  /// What it states, in the order of ``parts``.
  package var values: [(key: String, word: String, text: String)] {
    let texts = [gpus, price, least, ahead, hours, shortest, smallest, region, machines, interruptible, notice]
    return zip(Self.parts, texts).compactMap { part, text in
      text.map { (part.key, part.word, $0) }
    }
  }

  package var sellsFirmHours: Bool { price.lowercased() != Self.noPrice }

  /// As it is typed after `standing`.
  package var line: String { values.flatMap { [$0.word, $0.text] }.dropFirst().joined(separator: " ") }
}
