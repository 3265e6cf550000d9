import Accounts
import Foundation
import Invoicing
import Leases
import Market
import NodeAPI
import NodeCrypto
import Payments
import Profiles
import ProviderTerms
import Yams

/// The settings under `credit`, `resale`, `pay` and `invoice`, checked.
struct MoneySettings: Equatable, SettingsSection {
  var policy = MoneyPolicy()
  /// The command that says which payments have arrived.
  var confirmCommand: String?
}

/// Which claims on its leases a provider records.
private enum ResaleScope: String {
  case all, resales, none
}

extension MoneySettings {
  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    func amount(_ key: ConfigurationKey) throws(ConfigurationError) -> Int64 {
      try layers.required(key, Self.amount)
    }
    func nodes(_ key: ConfigurationKey) throws(ConfigurationError) -> Set<NodeID> {
      Set(try layers.values(key) { NodeID(hex: $0.lowercased()) })
    }
    func span(_ key: ConfigurationKey) throws(ConfigurationError) -> TimeSpan {
      try layers.duration(key, in: Conditions.spans)
    }
    policy.hasWorker = layers.isSet(.worker)
    policy.strangerMicros = try amount(Self.stranger)
    policy.knownMicros = try amount(Self.known)
    let budget = max(policy.strangersMicros, policy.strangerMicros * Self.strangersPerBudget)
    policy.strangersMicros = try layers.value(Self.strangers, Self.amount) ?? budget
    policy.known = try nodes(Self.nodes)
    policy.allowed = try nodes(Self.allow)
    policy.blocked = try nodes(Self.block)
    policy.earlyEnd = try layers.required(Self.earlyEnd) { EarlyEndDocument(rawValue: $0).map(EarlyEndTerm.init) }
    policy.rules.coverWithinMilliseconds = try span(Self.coverWithin)
    policy.rules.slotMilliseconds = genesis.slotMilliseconds
    policy.rules.saleLeadMilliseconds = genesis.limits.proposalMilliseconds
    policy.rules.pauseAfterMilliseconds = try span(Self.pauseAfter)
    policy.rules.endAfterMilliseconds = try span(Self.endAfter)
    policy.rules.unseenMilliseconds = try span(Self.unseen)
    policy.rules.speedPolicy = try layers.required(Self.speedTest, SpeedPolicy.init)
    policy.keepFilesMilliseconds = try layers.duration(Self.keepFiles, in: Self.keepFilesSpans)
    policy.rules.earlyMilliseconds = min(policy.rules.earlyMilliseconds, genesis.slotMilliseconds)
    policy.rules.readingMilliseconds = min(policy.rules.readingMilliseconds, max(1000, genesis.slotMilliseconds / 2))
    policy.resale = try Self.resaleTerms(layers)
    policy.invoicing = try InvoiceSettings(layers)
    policy.methods = try PaymentMethodSettings(layers: layers, currency: genesis.currency).methods()
    policy.rateGraceMilliseconds = try span(Self.rateGrace)
    confirmCommand = try layers.value(Self.confirm) { $0 }
  }

  private static func resaleTerms(_ layers: ConfigurationLayers) throws(ConfigurationError) -> ResaleTerms? {
    var terms = ResaleTerms()
    terms.feeBasisPoints = try layers.required(resaleFee) { text in
      Decimal.basisPoints(percent: text).flatMap { ResaleTerms.fees.contains($0) ? $0 : nil }
    }
    let scope = try layers.required(resaleAllow, ResaleScope.init)
    terms.takesPledges = scope == .all
    return scope == .none ? nil : terms
  }

  static func amount(_ text: String) -> Int64? {
    Decimal.parse(text).flatMap { (0...Payment.amounts.upperBound).contains($0) ? $0 : nil }
  }

  // MARK: Keys

  static let anAmount = "0 to 1000000000 in the market's currency, such as 12.50"
  private static let someNodes = "a list of node ids, 64 hexadecimal digits each"
  /// How many strangers can use their full credit at a time, unless the owner sets a budget.
  private static let strangersPerBudget: Int64 = 25
  private static let aSpan = "1s to 30d, such as 15m"

  private static let stranger = ConfigurationKey.live(
    "credit.stranger", standard: "20", allowed: anAmount,
    "The credit limit for a node that has never paid; it grows as the node pays. With 0, strangers pay in advance")
  private static let strangers = ConfigurationKey.live(
    "credit.strangers", allowed: anAmount,
    "The most that all strangers together can cost you in 30 days; by default, 500 or 25 times credit.stranger, "
      + "whichever is more"
  )
  private static let allow = ConfigurationKey.live(
    "credit.allow", kind: .list, allowed: someNodes, "If set, only these nodes and the known nodes can buy")
  private static let block = ConfigurationKey.live(
    "credit.block", kind: .list, allowed: someNodes, "The nodes that cannot buy from you")
  private static let coverWithin = ConfigurationKey.live(
    "credit.cover_within", standard: "1h", allowed: aSpan,
    "How long to hold a booking that the renter's credit and deposit do not cover")
  private static let earlyEnd = ConfigurationKey.live(
    "credit.early_end", standard: "used", allowed: "window or used",
    "What a renter pays after ending a lease early: the whole window or the time used")
  private static let known = ConfigurationKey.live(
    "credit.known", standard: "500", allowed: anAmount,
    "The credit limit for known nodes, and the most that a stranger's limit can grow to")
  private static let nodes = ConfigurationKey.live(
    "credit.nodes", kind: .list, allowed: someNodes,
    "The nodes that get the credit limit for known nodes")
  private static let pauseAfter = ConfigurationKey.live(
    "credit.pause_after", standard: "15m", allowed: aSpan, "How much notice a renter gets before a lease is paused")
  private static let endAfter = ConfigurationKey.live(
    "credit.end_after", standard: "1h", allowed: aSpan, "How long a lease can stay paused before it is ended")
  private static let unseen = ConfigurationKey.live(
    "credit.unseen", standard: "1h", allowed: aSpan,
    "How much rented time the node signs for without being able to check the machine")
  private static let keepFilesSpans = LeaseRules().fetchMilliseconds...ProfileTerms.longestKeepMilliseconds
  private static let keepFiles = ConfigurationKey.live(
    "credit.keep_files", standard: "6d", allowed: "1h to 6d",
    "How long to keep the files of an unattended lease after it ends")
  private static let speedTest = ConfigurationKey.live(
    "speed_test", standard: "leave", allowed: "leave, stay or off",
    "What to do when a machine that you rent misses its promised speed at the start; off skips the test")
  private static let resaleFee = ConfigurationKey.live(
    "resale.fee", standard: "5%", allowed: "0% to 50%",
    "Your fee for reselling a renter's hours, as a share of the proceeds")
  private static let resaleAllow = ConfigurationKey.live(
    "resale.allow", standard: "resales", allowed: "all, resales or none",
    "What renters may do with their hours: resell and pledge them, only resell them, or neither")
  private static let rateGrace = ConfigurationKey.live(
    "pay.rate_grace", standard: "3d", allowed: aSpan,
    "How long an old exchange rate stays valid for payments in progress")
  private static let confirm = ConfigurationKey.live(
    "pay.confirm", allowed: "a command for /bin/sh", "The command that reports which payments have arrived")

  static let keys: [ConfigurationKey] =
    [stranger, strangers, known, nodes, allow, block, coverWithin, earlyEnd, pauseAfter, endAfter, unseen]
    + [keepFiles, speedTest, resaleFee, resaleAllow] + PaymentMethodSettings.keys + [rateGrace, confirm]
    + InvoiceSettings.Keys.all
}

extension ConfigurationLayers {
  func required<Value>(_ key: ConfigurationKey, _ read: (String) -> Value?) throws(ConfigurationError)
    -> Value
  {
    guard let found = try value(key, read) else {
      throw .value(name: key.name, location: nil, value: "", allowed: key.allowed)
    }
    return found
  }

  /// A required duration, in milliseconds.
  func duration(_ key: ConfigurationKey, in allowed: ClosedRange<TimeSpan>) throws(ConfigurationError) -> TimeSpan {
    try required(key) { DurationText.parse($0).flatMap { allowed.contains($0) ? $0 : nil } }
  }
}

extension MoneySettings {
  /// Turns each entry of `invoice.customers` into one line of YAML.
  static func flatten(_ root: inout Node.Mapping, path: String) throws -> Bool {
    guard var section = root["invoice"]?.mapping, let customers = section["customers"]?.sequence else { return false }
    let lines = try customers.map { customer in
      guard var fields = customer.mapping else { return customer }
      fields.style = .flow
      let line = try Yams.serialize(node: .mapping(fields), width: -1, allowUnicode: true)
      return Node(line.trimmingCharacters(in: .newlines))
    }
    section["customers"] = Node(lines)
    root["invoice"] = .mapping(section)
    return true
  }
}

extension ConfigurationKey {
  /// A setting whose value is a whole number within a range.
  static func live(_ name: String, in range: ClosedRange<Int64>, standard: Int64? = nil, _ summary: String) -> Self {
    let allowed = "\(range.lowerBound) to \(range.upperBound)"
    return live(name, kind: .number(range), standard: standard?.description, allowed: allowed, summary)
  }
}
