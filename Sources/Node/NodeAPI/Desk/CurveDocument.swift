import Market

/// The forward curve: what other nodes offer and bid, by delivery time. It has firm orders only.
public struct CurveDocument: Codable, Hashable, Sendable {
  /// One period. The book is read every minute if all periods fit into a day, every 15 for two weeks, and at least hourly.
  public struct Row: Codable, Hashable, Sendable {
    /// When it begins.
    public var startMs: Timestamp
    /// When it ends.
    public var endMs: Timestamp
    /// The GPUs that are free throughout.
    public var freeGpus: Int64 = 0
    /// The most GPUs that are free at one time.
    public var mostFreeGpus: Int64 = 0
    /// For how much of the period the requested number of GPUs is free.
    public var coveredMs: TimeSpan = 0
    /// Their average price over that time, in micro-units per GPU-hour. Nil if they are never free.
    public var priceMicros: Int64?
    /// The price limit that a bid needs to buy them for all of that time.
    public var limitMicros: Int64?
    /// The lowest price of any offer.
    public var bestOfferMicros: Int64?
    /// The highest limit of any bid.
    public var bestBidMicros: Int64?
    /// The most GPUs that bids want at one time.
    public var wantedGpus: Int64 = 0

    /// A period without orders.
    public init(startMs: Timestamp, endMs: Timestamp) {
      self.startMs = startMs
      self.endMs = endMs
    }
  }

  /// The most periods in one request.
  public static let maximumRows: Int = 400

  /// The class.
  public var gpuClass: String
  /// The number of GPUs that each row prices.
  public var gpus: Int64
  /// The periods, the earliest first. Those that have passed or that no order may reach are left out.
  public var rows: [Row]

  public init(gpuClass: String, gpus: Int64, rows: [Row]) {
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.rows = rows
  }
}

extension API {
  /// The forward curve of one `gpu_class`, or of each class with orders.
  public static let curve: APIRoute<NoBody, [CurveDocument]> = APIRoute(.get, "curve", access: .token, need: .book)
}
