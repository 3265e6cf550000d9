import Foundation
import Market

/// The settled trades of a span of time, for bookkeeping: one row each, with its receipt.
public struct TradeExport: Codable, Hashable, Sendable {
  /// One settled trade of this node.
  public struct Row: Codable, Hashable, Sendable {
    /// The trade's id.
    public var trade: String
    /// This node's part: `provider` or `buyer`.
    public var role: TradeDocument.Role
    /// The other party's node id.
    public var counterparty: String
    /// When the trade became final: when the maker accepted it or, for a leg of a purchase, when the taker confirmed
    /// that.
    public var finalMs: Timestamp
    /// When the maker accepted.
    public var acceptedMs: Timestamp
    /// Of a leg, the purchase that it is part of.
    public var purchase: String?
    /// The class's id.
    public var gpuClass: String
    /// GPUs in each slot of the lease.
    public var gpus: Int64
    /// Start of the lease.
    public var startMs: Timestamp
    /// End of the lease.
    public var endMs: Timestamp
    /// GPUs times the seconds of the lease.
    public var gpuSeconds: Int64
    /// Micro-units per GPU-hour.
    public var priceMicros: Int64
    /// Micro-units for the whole lease.
    public var totalMicros: Int64
    /// The currency's code.
    public var currency: String
    /// The offer's id.
    public var offer: String
    /// The bid's id.
    public var bid: String
    /// What both sides signed.
    public var receipt: ReceiptDocument
    /// The API token that has bought it.
    public var token: String?
    /// What the bid has cost that token. Of a bid with several trades, only the first has it.
    public var tokenCostMicros: Int64?
    /// What the lease has cost so far, in micro-units; nil for a trade that is not metered.
    public var chargedMicros: Int64?
    /// GPUs times the seconds that were delivered; nil for a trade that is not metered.
    public var deliveredGpuSeconds: Int64?
    /// When the lease really ended; nil until then, and for a trade that is not metered.
    public var endedMs: Timestamp?
    /// The id of its rental, which a lease shares with its extensions.
    public var rental: String?

    /// Whether it says what its receipt says. A receipt proves nothing about the token and the charge.
    var matchesReceipt: Bool {
      var expected = Row(receipt, isProvider: role == .provider)
      expected.token = token
      expected.tokenCostMicros = tokenCostMicros
      expected.chargedMicros = chargedMicros
      expected.deliveredGpuSeconds = deliveredGpuSeconds
      expected.endedMs = endedMs
      expected.rental = rental
      return self == expected
    }

    init(_ receipt: ReceiptDocument, isProvider: Bool) {
      let lease = receipt.decoded
      trade = lease.trade
      role = isProvider ? .provider : .buyer
      counterparty = isProvider ? lease.buyer : lease.provider
      finalMs = lease.confirmedMs ?? lease.acceptedMs
      acceptedMs = lease.acceptedMs
      purchase = lease.purchase
      gpuClass = lease.gpuClass
      gpus = lease.gpus
      startMs = lease.startMs
      endMs = lease.endMs
      gpuSeconds = lease.gpus.multipliedReportingOverflow(by: (lease.endMs - lease.startMs).seconds).partialValue
      priceMicros = lease.priceMicros
      totalMicros = lease.totalMicros
      currency = lease.currency
      offer = lease.offer
      bid = lease.bid
      self.receipt = receipt
    }
  }

  /// The node whose trades these are.
  public var node: String
  /// The network's id.
  public var network: String
  /// The first moment of the span; nil when it has no beginning.
  public var fromMs: Timestamp?
  /// The first moment after the span; nil when it has no end.
  public var toMs: Timestamp?
  /// The trades, by the time at which they became final, then by id.
  public var trades: [Row]

  /// The trades of `node` in these receipts that became final at `from` or later and before `to`.
  ///
  /// - Parameter predecessors: keys from which `node` took over; their trades are its own.
  public init(
    of node: String, predecessors: [String] = [], network: String, receipts: [ReceiptDocument], from: Timestamp?,
    to: Timestamp?
  ) {
    let names = Set([node] + predecessors)
    self.node = node
    self.network = network
    fromMs = from
    toMs = to
    trades = receipts.compactMap { receipt in
      let lease = receipt.decoded
      guard names.contains(lease.provider) || names.contains(lease.buyer) else { return nil }
      let row = Row(receipt, isProvider: names.contains(lease.provider))
      guard row.finalMs >= from ?? .zero, row.finalMs < to ?? .never else { return nil }
      return row
    }.sorted { ($0.finalMs, $0.trade) < ($1.finalMs, $1.trade) }
  }

  /// Notes what the trades have cost and delivered.
  public mutating func add(_ charges: [ChargeDocument]) {
    let byTrade = Dictionary(charges.map { ($0.trade, $0) }) { first, _ in first }
    for (index, row) in trades.enumerated() {
      guard let charge = byTrade[row.trade] else { continue }
      trades[index].chargedMicros = charge.chargedMicros
      trades[index].deliveredGpuSeconds = charge.deliveredGpuSeconds
      trades[index].endedMs = charge.endedMs
      trades[index].rental = charge.rental
    }
  }

  /// Notes which tokens have bought the trades.
  public mutating func attribute(to purchases: [TokenPurchaseDocument]) {
    let byBid = Dictionary(purchases.map { ($0.bid, $0) }) { first, _ in first }
    var counted: Set<String> = []
    for (index, row) in trades.enumerated() where row.role == .buyer {
      trades[index].token = byBid[row.bid]?.token
      if counted.insert(row.bid).inserted { trades[index].tokenCostMicros = byBid[row.bid]?.costMicros }
    }
  }

  /// The rows as comma-separated values (RFC 4180, but with lines that end in a line feed alone), after a line of
  /// names. Moments are in UTC (ISO 8601), amounts in whole units of the currency; new columns go last, so that the
  /// others keep their positions. The fields of the purchase and its confirmation are empty for a trade that is not part of one.
  ///
  /// - Parameter isGerman: with semicolons and decimal commas, for a spreadsheet with German settings.
  public func csv(isGerman: Bool = false) -> String {
    let separator = isGerman ? ";" : ","
    func amount(_ micros: Int64) -> String { Decimal.format(micros: micros).replacing(".", with: isGerman ? "," : ".") }
    let header = [
      "trade", "role", "counterparty", "final", "accepted", "purchase", "gpu_class", "gpus", "start", "end",
      "gpu_seconds", "price", "total", "currency", "offer", "bid", "taker", "maker", "terms", "taker_signature",
      "acceptance", "maker_signature", "confirmation", "confirmation_signature", "month",
    ]
    let lines = trades.map { row in
      [
        row.trade, row.role.rawValue, row.counterparty, UTCText.format(row.finalMs),
        UTCText.format(row.acceptedMs), row.purchase ?? "",
        row.gpuClass, "\(row.gpus)",
        UTCText.format(row.startMs), UTCText.format(row.endMs),
        "\(row.gpuSeconds)", amount(row.priceMicros),
        amount(row.totalMicros), row.currency, row.offer, row.bid, row.receipt.taker, row.receipt.maker,
        row.receipt.terms, row.receipt.takerSignature, row.receipt.acceptance, row.receipt.makerSignature,
        row.receipt.confirmation ?? "", row.receipt.confirmationSignature ?? "", "\(Month(of: row.finalMs))",
      ]
    }
    var table = [header] + lines
    if trades.contains(where: { $0.token != nil }) {
      let tokenCells = trades.map { [$0.token ?? "", $0.tokenCostMicros.map(amount) ?? ""] }
      table = zip(table, [["token", "token_cost"]] + tokenCells).map { $0 + $1 }
    }
    let chargeCells = trades.map { row -> [String] in
      let charged = row.chargedMicros.map(amount)
      let delivered = row.deliveredGpuSeconds.map { "\($0)" }
      let ended = row.endedMs.map { UTCText.format($0) }
      return [charged ?? "", delivered ?? "", ended ?? "", row.rental ?? ""]
    }
    table = zip(table, [["charged", "delivered_gpu_seconds", "ended", "rental"]] + chargeCells).map { $0 + $1 }
    return table.map {
      $0.map { IssuedText.csvField($0, separators: separator) }.joined(separator: separator)
    }
    .joined(separator: "\n")
  }
}
