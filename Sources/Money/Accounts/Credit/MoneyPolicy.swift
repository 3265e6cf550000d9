import Invoicing
import Leases
import Market
import NodeCrypto
import Payments
import Profiles
import ProviderTerms

/// What a node's owner has decided about money.
public struct MoneyPolicy: Hashable, Sendable {
  /// How much a node may owe that has never paid, in micro-units. With 0, strangers pay first.
  public var strangerMicros: Int64 = 20_000_000
  /// How much all strangers together may cost in ``strangerMemoryMilliseconds``.
  public var strangersMicros: Int64 = 500_000_000
  /// How much a known node may owe.
  public var knownMicros: Int64 = 500_000_000
  /// The nodes that the owner knows.
  public var known: Set<NodeID> = []
  /// If not empty, the only nodes besides the known ones to which this node sells.
  public var allowed: Set<NodeID> = []
  /// The nodes to which this node sells nothing.
  public var blocked: Set<NodeID> = []
  /// What ending a lease early costs a renter.
  public var earlyEnd = EarlyEndTerm.timeUsed
  /// For how long the files of an unattended lease are kept after its end.
  public var keepFilesMilliseconds: TimeSpan = 6 * 86_400_000
  /// How the node resells its renters' hours; nil if it does not.
  public var resale: ResaleTerms? = ResaleTerms()
  /// Whether a worker delivers what this node sells.
  public var hasWorker = false
  /// The times of notice, pause and end.
  public var rules = LeaseRules()
  /// How the node takes money.
  public var methods: [PaymentMethod] = []
  /// For how long a replaced rate stays valid.
  public var rateGraceMilliseconds: TimeSpan = 3 * 86_400_000
  /// The replaced rates that are still valid; ``RateHistory`` fills it in.
  var formerRates: Set<MethodRate> = []
  /// Who the owner is, and how it invoices.
  public var invoicing = InvoiceSettings()

  /// For how long after a lease its renter's debt and unbilled hours count against ``strangersMicros``.
  public static let strangerMemoryMilliseconds: TimeSpan = 30 * 86_400_000

  /// The usual limits.
  public init() {}

  /// What the owner tells other nodes about itself.
  public var business: Business {
    var business = Business()
    business.name = invoicing.seller.name ?? ""
    business.address = invoicing.seller.address ?? ""
    business.taxID = invoicing.seller.taxID ?? ""
    business.country = invoicing.seller.country?.code ?? ""
    business.taxBasisPoints = invoicing.taxBasisPoints
    return business
  }

  /// Whether the owner with these keys may buy at all.
  func admits(_ keys: Set<NodeID>) -> Bool {
    guard blocked.isDisjoint(with: keys) else { return false }
    return allowed.isEmpty || !allowed.isDisjoint(with: keys) || isKnown(keys)
  }

  /// A payer can take a bank transfer back, after this node has passed the money on under a claim.
  var holdsPayouts: Bool { methods.contains(where: \.isBankTransfer) }

  func isKnown(_ keys: Set<NodeID>) -> Bool { !known.isDisjoint(with: keys) }

  /// A stranger's limit grows by what it has paid for leases, so that a small payment buys no large credit.
  func earnedCredit(_ funds: Funds) -> Int128 {
    strangerMicros == 0 ? 0 : min(funds.paidForLeases, Int128(max(0, knownMicros - strangerMicros)))
  }
}
