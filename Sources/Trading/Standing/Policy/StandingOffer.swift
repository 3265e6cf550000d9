import Market
import NodeAPI

/// What the owner keeps on sale, checked.
package struct StandingOffer: Equatable, Sendable {
  /// What a price goes by. A factor is in millionths.
  enum Basis: Equatable, Sendable {
    case fixed(micros: Int64)
    case index(factor: Int64)
    case cost(factor: Int64)
  }

  package let document: StandingOfferDocument
  /// Nil for all that there are.
  private(set) var gpus: Int64?
  private(set) var gpuClass: GPUClassIndex?
  /// Nil if it sells no firm hours.
  private(set) var basis: Basis?
  let interruptible: InterruptibleTerms?
  private(set) var leastMicros: Int64?
  /// Whether no hour is sold below its cost.
  private(set) var coversCost = false
  let aheadMilliseconds: TimeSpan
  let hours: WeeklyHours
  let shortestSlots: Int64
  /// The fewest GPUs in a lease.
  let smallestGPUs: Int64
  let region: String?
  /// The machines of the cluster that it sells; nil for all.
  let machines: Set<MachineName>?

  package init(_ document: StandingOfferDocument, genesis: Genesis) throws(InvalidValue) {
    self.document = document
    for word in document.gpus.lowercased().split(separator: " ") where !["all", "x"].contains(word) {
      if gpus == nil, let number = Int32(word.hasSuffix("x") ? word.dropLast() : word),
        (1...genesis.limits.gpusPerOrder).contains(number)
      {
        gpus = Int64(number)
      } else if gpuClass == nil, let known = genesis.gpuClass(named: String(word)) {
        gpuClass = known
      } else {
        let near = NearestWord.question(for: String(word), among: genesis.gpuClasses.map(\.id)).map { "; \($0)" } ?? ""
        throw InvalidValue(
          "gpus", document.gpus,
          allowed: "all, 1 to \(genesis.limits.gpusPerOrder), a class, or a number and a class\(near)")
      }
    }
    let prices = "a price up to \(Decimal.format(micros: genesis.limits.priceMicros)) \(genesis.currency)"
    if document.interruptible == nil || document.sellsFirmHours {
      let allowed = "\(prices), or a formula such as index - 3% or cost + 15%"
      basis = try Self.read("price", document.price, allowed: allowed) { Self.basis($0, genesis) } as Basis
    }
    interruptible = try InterruptibleTerms(document, firmBasis: basis, genesis: genesis)
    for part in document.least?.lowercased().split(separator: " and ", omittingEmptySubsequences: false) ?? [] {
      if part == "cost" {
        coversCost = true
      } else {
        leastMicros = try Self.read("least", String(part), allowed: "\(prices), cost, or both, as in 1.50 and cost") {
          Self.price($0, genesis)
        }
      }
    }
    let (slot, horizon) = (genesis.slotMilliseconds, genesis.limits.horizonMilliseconds)
    aheadMilliseconds = try Self.span("ahead", document.ahead, from: 4 * slot, to: horizon) ?? min(horizon, 7 * .day)
    let shortest = try Self.span("shortest", document.shortest, from: 1000, to: aheadMilliseconds / 2) ?? slot
    shortestSlots = (shortest + slot - 1) / slot
    let lot = Int64(genesis.limits.lotGPUs)
    let counts = lot...max(lot, gpus ?? Int64(genesis.limits.gpusPerOrder))
    let allowedCounts = "\(lot) to \(counts.upperBound) GPUs" + (lot == 1 ? "" : ", in lots of \(lot)")
    smallestGPUs = try Self.read("smallest", document.smallest ?? "\(lot)", allowed: allowedCounts) { text in
      Int64(text).flatMap { counts.contains($0) && $0.isMultiple(of: lot) ? $0 : nil }
    }
    hours = try Self.read("hours", document.hours ?? "always", allowed: WeeklyHours.allowed) { WeeklyHours($0) }
    machines = try document.machines.map { text throws(InvalidValue) in
      try Self.read("machines", text, allowed: MachineName.allowedList) { MachineName.list($0).map(Set.init) }
    }
    region = try document.region.map { text throws(InvalidValue) in
      try Self.read("region", text, allowed: "a continent or a country, such as EU or EU-FR") {
        try? Attribute.region.value(named: $0.uppercased())
      }
    }
  }

  /// The tier by which its hours are shown.
  var mainTier: Tier { basis == nil ? .interruptible : .firm }

  /// Whether both sell the same GPUs in the same hours.
  package func sellsTheSame(as other: StandingOffer) -> Bool {
    (gpus, gpuClass, hours, region, machines) == (other.gpus, other.gpuClass, other.hours, other.region, other.machines)
  }

  static func read<Value>(_ name: String, _ text: String, allowed: String, _ read: (String) -> Value?)
    throws(InvalidValue) -> Value
  {
    guard let value = read(text.lowercased()) else { throw InvalidValue(name, text, allowed: allowed) }
    return value
  }

  private static func span(_ name: String, _ text: String?, from least: TimeSpan, to most: TimeSpan)
    throws(InvalidValue)
    -> TimeSpan?
  {
    guard let text else { return nil }
    let allowed = [least, most].map(DurationText.format).joined(separator: " to ")
    return try read(name, text, allowed: allowed) {
      DurationText.parse($0).flatMap { least <= $0 && $0 <= most ? $0 : nil }
    }
  }

  static func price(_ text: String, _ genesis: Genesis) -> Int64? {
    let words = text.replacing(genesis.currency.lowercased(), with: "").split {
      $0 == " " || $0 == "$" && genesis.currency == "USD"
    }
    guard words.count == 1, let micros = TypedNumber.micros(words[0]) else { return nil }
    return (1...genesis.limits.priceMicros).contains(micros) ? micros : nil
  }

  private static func basis(_ text: String, _ genesis: Genesis) -> Basis? {
    if let micros = price(text, genesis) { return .fixed(micros: micros) }
    let name = text.prefix(while: \.isLetter)
    let margin = text[name.endIndex...].filter { $0 != " " }
    var factor = Decimal.microsPerUnit
    if let sign = margin.first {
      guard "+-".contains(sign), margin.hasSuffix("%"), let percent = TypedNumber.micros(margin.dropFirst().dropLast())
      else { return nil }
      factor += (sign == "-" ? -percent : percent) / 100
    }
    guard (1...1000 * Decimal.microsPerUnit).contains(factor) else { return nil }
    return ["index": .index(factor: factor), "cost": .cost(factor: factor)][name]
  }
}

extension Int64 {
  /// This times a factor in millionths, rounded up.
  func scaled(by factor: Int64) -> Int64 {
    let (whole, rest) = (Int128(self) * Int128(factor)).quotientAndRemainder(dividingBy: 1_000_000)
    return Int64(clamping: whole + (rest > 0 ? 1 : 0))
  }

  /// Micro-units as people read them.
  var decimal: String { Decimal.format(micros: self) }
}
