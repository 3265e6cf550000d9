import Market

/// Something that has happened to this node's orders, bookings or accounts.
public struct ActivityDocument: Codable, Hashable, Sendable {
  /// What has happened.
  public enum Kind: String, OpenEnum {
    case placed, amended, cancelled, expired, filled, ended, notice, unknown
  }

  /// The terms of an order at that moment, or of its fill.
  public struct Terms: Codable, Hashable, Sendable {
    /// The side of your order.
    public var side: OrderDocument.Side
    /// The class, or the first of a bid's classes.
    public var gpuClass: String
    /// The number of GPUs.
    public var gpus: Int64
    /// Micro-units per GPU-hour.
    public var priceMicros: Int64
    /// The start of the order's window, or of the hours that were traded.
    public var startMs: Timestamp
    /// Their end.
    public var endMs: Timestamp

    public init(
      side: OrderDocument.Side, gpuClass: String, gpus: Int64, priceMicros: Int64, startMs: Timestamp, endMs: Timestamp
    ) {
      self.side = side
      self.gpuClass = gpuClass
      self.gpus = gpus
      self.priceMicros = priceMicros
      self.startMs = startMs
      self.endMs = endMs
    }
  }

  /// The most items in one answer.
  public static let maximumLimit: Int = 1000

  /// Its place in the log. Later items have higher numbers.
  public var number: Int64
  /// The value of `after` that continues behind it.
  public var cursor: String
  /// An order was `placed`, `amended`, `cancelled`, `expired` or `filled`, or the node has given a `notice`. If a fill has
  /// `ended` early, the terms have the hours that it has given back.
  public var kind: Kind
  /// When it happened.
  public var timeMs: Timestamp
  /// Your order that it concerns.
  public var order: String?
  /// The tag of that order.
  public var tag: String?
  /// The terms. Nil for a notice.
  public var terms: Terms?
  /// The trade of a fill, or the lease of a notice.
  public var trade: String?
  /// The other party.
  public var counterparty: String?
  /// The name in its profile.
  public var counterpartyName: String?
  /// The total of a fill, or the sum that a notice names, in micro-units.
  public var amountMicros: Int64?
  /// The kind of a notice, as in docs/reference/NOTICES.md.
  public var notice: String?
  /// The text of a notice.
  public var message: String?

  /// An item without details.
  public init(number: Int64, cursor: String, kind: Kind, timeMs: Timestamp) {
    self.cursor = cursor
    self.number = number
    self.kind = kind
    self.timeMs = timeMs
  }
}

/// How far the news have been read.
public struct NewsMarkDocument: Codable, Hashable, Sendable {
  /// The number of the last item.
  public var through: Int64

  public init(through: Int64) { self.through = through }
}

extension API {
  /// The log of activity.
  public static let activity: APIRoute<NoBody, [ActivityDocument]> = APIRoute(.get, "activity", access: .token)
  /// The fills, expired bids, cancelled sales and notices that have not been read.
  public static let news: APIRoute<NoBody, [ActivityDocument]> = APIRoute(.get, "news")
  /// Marks news as read.
  public static let markNews: APIRoute<NewsMarkDocument, NewsMarkDocument> = APIRoute(
    .post, "news/read", repetition: .restartable, need: .nothing)
}
