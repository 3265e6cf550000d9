import Market
import NodeAPI

/// A command whose line states an order, or a part of one.
enum OrderForm: Sendable {
  case offer, bid, quote, amend

  /// The form in which an order of `side` is placed.
  init(_ side: Side) { self = side == .offer ? .offer : .bid }

  /// The command whose line has this form.
  var command: any CommandDeclaration {
    switch self {
    case .offer: OfferDeclaration()
    case .bid: BidDeclaration()
    case .quote: QuoteDeclaration()
    case .amend: AmendDeclaration()
    }
  }
}

/// A part of an order, behind its class; in an amend, behind the order's id.
enum OrderClause: Hashable {
  case gpus, `class`, at, `for`, from, until, through, within, by, pieces, split, apart, coLocated, allOrNone, lease
  /// What an offer states of its machine, or what a bid demands of it.
  case attribute(Attribute)
  /// What a bid requires of a provider's profile. The driver is an attribute, since an offer can state it too.
  case figure(MachineDemand.Figure)
  case probed, providers, notProviders, trades, failures, gtc, ioc, fok, postOnly, expires, without
  case partialMarket, interruptible

  /// All parts with the words that begin them, in the order in which errors and completion list them.
  private static let words: [(clause: OrderClause, word: String)] =
    [
      (.gpus, "gpus"), (.class, "class"), (.at, "at"), (.for, "for"), (.from, "from"), (.until, "until"),
      (.through, "through"), (.within, "within"), (.by, "by"), (.attribute(.region), "in"), (.pieces, "pieces"),
      (.split, "split"),
      (.apart, "apart"), (.coLocated, "co-located"), (.allOrNone, "all-or-none"), (.lease, "lease"),
    ] + Attribute.inLineOrder.filter { $0 != .region }.map { (.attribute($0), $0.name) } + figureWords
    + [
      (.probed, "measured"), (.providers, "providers"), (.notProviders, "not-providers"), (.trades, "trades"),
      (.failures, "failures"), (.gtc, "gtc"), (.ioc, "ioc"), (.fok, "fok"), (.postOnly, "post-only"),
      (.expires, "expires"), (.partialMarket, "partial-market"), (.interruptible, "interruptible"),
      (.without, "without"),
    ]

  private static let figureWords: [(clause: OrderClause, word: String)] =
    MachineDemand.Figure.allCases.filter { $0 != .driver }.map { (.figure($0), $0.word) }

  /// The word that `word` stands for. These other spellings are never suggested.
  static func canonical(_ word: String) -> String {
    ["probed": "measured", "@": "at", "to": "until", "till": "until", "thru": "through"][word] ?? word
  }

  /// The part that `word` begins; nil when it begins none.
  init?(word: String) {
    guard let found = Self.words.first(where: { $0.word == Self.canonical(word) }) else { return nil }
    self = found.clause
  }

  /// The word that begins the part.
  var word: String {
    guard let found = Self.words.first(where: { $0.clause == self }) else {
      preconditionFailure("a part of an order without a word")
    }
    return found.word
  }

  /// Whether a line of `form` may have the part.
  func isAllowed(in form: OrderForm) -> Bool {
    switch self {
    case .gpus, .class, .without: form == .amend
    case .lease: form == .offer || form == .amend
    case .within, .by, .split, .apart, .coLocated, .figure, .probed, .providers, .notProviders, .trades, .failures:
      form != .offer
    case .gtc, .postOnly, .expires: form != .quote
    case .partialMarket: form != .amend
    case .interruptible: form == .bid || form == .quote
    case .ioc, .fok: form == .offer || form == .bid
    case .at, .for, .from, .until, .through, .pieces, .allOrNone, .attribute: true
    }
  }

  /// Whether the part says something of an order on `side`, in an amend.
  func isAmendable(on side: Side) -> Bool {
    switch self {
    case .gpus, .at, .without: true
    case .class: side == .bid
    case .until, .through: side == .offer
    default: isAllowed(in: OrderForm(side))
    }
  }

  /// The parts that are suggested for a line of `form`. A new order's price is asked for apart from them.
  static func allowed(in form: OrderForm) -> [OrderClause] {
    words.map(\.clause).filter { $0.isAllowed(in: form) && ($0 != .at || form == .amend) }
  }

  /// Why a part that other orders may have makes no sense in a line of `form`; nil when it is just unknown there.
  func misplacement(in form: OrderForm) -> String? {
    switch (form, self) {
    case (.quote, .gtc), (.quote, .ioc), (.quote, .fok), (.quote, .postOnly), (.quote, .expires):
      "a quote, because a quote places no order"
    case (.offer, .interruptible): "an offer: use a standing offer, such as `standing all at 2.10 interruptible 50%`"
    case (.offer, .figure): "an offer: it comes from your node's profile, which `profile` shows"
    case (.amend, .ioc), (.amend, .fok):
      "an amendment: an open order cannot become immediate. Use gtc or expires, or cancel it and place a new one"
    default: nil
    }
  }

  /// The words that completion offers behind this one; none where the person's own value follows.
  var continuation: [String] {
    switch self {
    case .pieces: ["of"]
    case .lease, .attribute(.number), .figure, .trades, .failures: ["at"]
    case .expires: ["in", "at"]
    case .without: AmendDraft.removable.map(\.word)
    default: []
    }
  }

  /// Whether the part is complete with its first word.
  var isFlag: Bool {
    switch self {
    case .split, .apart, .coLocated, .allOrNone, .probed, .gtc, .ioc, .fok, .postOnly, .partialMarket, .interruptible:
      true
    default: false
    }
  }

  /// The part without which this one says nothing; nil when it says something by itself.
  var companion: OrderClause? { self == .apart ? .split : nil }

  /// Whether `at least` stands before its value, or `at most`; nil when neither does.
  var bound: String? {
    switch self {
    case .lease, .trades, .attribute(.driver), .figure: "least"
    case .failures: "most"
    case .attribute(.number(let number)): number.definition.bound.rawValue
    default: nil
    }
  }
}

extension OrderClause {
  /// Why two parts cannot stand in one line.
  enum Conflict {
    /// They say the same thing.
    case both(String)
    /// They contradict each other.
    case exclusive(String)
  }

  /// Every such pair in a line of `form`.
  static func conflicts(in form: OrderForm) -> [(OrderClause, OrderClause, Conflict)] {
    let works = Conflict.both("how long the order stays open")
    let ends = Conflict.both("when the window ends")
    let takes = Conflict.exclusive("one must trade immediately, and the other must not")
    let whole = Conflict.exclusive("an all-or-none order is filled by a single trade")
    let pieces = Conflict.both("whether the bid can be split")
    let providers = Conflict.both("which providers are acceptable")
    let pairs: [(OrderClause, OrderClause, Conflict)] = [
      (.for, .until, ends), (.for, .through, ends), (.until, .through, ends), (.until, .within, ends),
      (.until, .by, ends), (.through, .within, ends), (.through, .by, ends), (.within, .by, ends), (.gtc, .ioc, works),
      (.gtc, .fok, works), (.ioc, .fok, works),
      (.gtc, .expires, works), (.ioc, .expires, works), (.fok, .expires, works), (.ioc, .postOnly, takes),
      (.fok, .postOnly, takes), (.fok, .lease, whole), (.allOrNone, .lease, whole),
      (.coLocated, .split, pieces), (.coLocated, .pieces, pieces), (.providers, .notProviders, providers),
    ]
    // A bid may have all of it in pieces from several offers.
    return form == .offer ? pairs + [(.fok, .pieces, whole), (.allOrNone, .pieces, whole)] : pairs
  }

  /// Whether the part cannot stand in a line with one of the parts that `words` begin.
  func conflicts(with words: some Collection<String>, in form: OrderForm) -> Bool {
    Self.conflicts(in: form).contains { first, second, _ in
      (first == self && words.contains(second.word)) || (second == self && words.contains(first.word))
    }
  }
}

/// The parts of an order as they were read, before their times are resolved.
struct OrderClauses: Hashable, Sendable {
  /// Where each part begins in the line.
  private(set) var positions: [OrderClause: Int] = [:]
  var gpus: Int64?
  var priceMicros: Int64?
  /// By how much an amendment changes the price, in millionths of a percent.
  var priceChange: Int64?
  var gpuClasses: [String]?
  var durationMs: TimeSpan?
  var withinMs: TimeSpan?
  var minimumGpus: Int64?
  var minimumMs: TimeSpan?
  var start: TypedTime?
  var end: TypedTime?
  /// The end of the week that the line names.
  var weekEnd: TypedTime?
  var expiry: TypedTime?
  var regions: [String] = []
  var interconnect: String?
  var driver: String?
  var numbers: [NumericAttribute: Int64] = [:]
  var machine = MachineDemand()
  var providers: [String]?
  var excludedProviders: [String]?
  var settledTrades: Int64?
  var failurePercent: Int64?
  var removed: [String] = []

  /// Notes that the part begins at the word at `position`; false when it stood in the line before.
  mutating func note(_ clause: OrderClause, at position: Int) -> Bool {
    guard positions[clause] == nil else { return false }
    positions[clause] = position
    return true
  }

  /// Lets a named week end the order, unless the line has another end. A bid with a duration may move within it.
  mutating func endWithWeek(in form: OrderForm) {
    guard let weekEnd, ![.until, .through, .by, .within].contains(where: has) else { return }
    _ = note(has(.for) && form != .offer ? .by : .until, at: weekEnd.position)
    end = weekEnd
  }

  /// Whether the part stands in the line.
  func has(_ clause: OrderClause) -> Bool { positions[clause] != nil }

  /// The parts in the order of the line.
  var inOrder: [OrderClause] { positions.sorted { $0.value < $1.value }.map(\.key) }

  /// The first two parts, and the later one's position, that cannot stand together; nil when all can.
  func conflict(in form: OrderForm) -> (reason: CommandError.Reason, position: Int)? {
    for (first, second, conflict) in OrderClause.conflicts(in: form) {
      guard let one = positions[first], let other = positions[second] else { continue }
      switch conflict {
      case .both(let what): return (.conflict(first.word, second.word, both: what), max(one, other))
      case .exclusive(let why): return (.exclusive(first.word, second.word, because: why), max(one, other))
      }
    }
    return nil
  }

  /// `gtc`, `ioc` or `fok` as the line says it; nil when it does not.
  var timeInForce: String? {
    [OrderClause.gtc, .ioc, .fok].first(where: has)?.word
  }

  /// The length of a bid's window, unless its end is a moment. Only `within` and `by` let a stated start move.
  func bidWindowMs(_ times: OrderTimes, lasting durationMs: TimeSpan?) -> TimeSpan? {
    withinMs ?? (times.isStartFixed && times.endMs == nil ? durationMs : nil)
  }

  /// Whether a bid may be split, as the line says it; nil when it does not.
  var split: Bool? { has(.split) ? true : has(.coLocated) ? false : nil }

  /// Whether the pieces of a bid may lie apart; nil when the line does not say `split`, which means that they may not.
  var apart: Bool? { has(.split) ? has(.apart) : nil }

  /// What an offer says of its machine; nil when it says nothing.
  var attributes: AttributesDocument? {
    var attributes = AttributesDocument()
    attributes.region = regions.first
    attributes.interconnect = interconnect
    attributes.driver = driver
    for (number, value) in numbers { attributes[number] = value }
    return attributes == AttributesDocument() ? nil : attributes
  }

  /// What a bid demands; nil when it demands nothing.
  var requirements: RequirementsDocument? {
    var requirements = machine.added(to: nil) ?? RequirementsDocument()
    requirements.regions = regions.isEmpty ? nil : regions
    requirements.interconnect = interconnect
    requirements.minimumDriver = driver
    for (number, value) in numbers { requirements[number] = value }
    requirements.probedOnly = has(.probed) ? true : nil
    requirements.interruptible = has(.interruptible) ? true : nil
    requirements.providers = providers
    requirements.excludedProviders = excludedProviders
    requirements.minimumSettledTrades = settledTrades
    requirements.maximumFailurePercent = failurePercent
    return requirements == RequirementsDocument() ? nil : requirements
  }
}

/// The times of an order, resolved; in milliseconds.
struct OrderTimes: Hashable, Sendable {
  var startMs: Timestamp?
  /// Whether the start is another moment than now.
  var isStartFixed: Bool = false
  var endMs: Timestamp?
  var expiryMs: Timestamp?
}
