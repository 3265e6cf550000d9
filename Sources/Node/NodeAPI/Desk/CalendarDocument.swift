import Market

/// This node's own hours of one class, by delivery time.
public struct CalendarDocument: Codable, Hashable, Sendable {
  /// One period.
  public struct Row: Codable, Hashable, Sendable {
    /// When it begins.
    public var startMs: Timestamp
    /// When it ends.
    public var endMs: Timestamp
    /// The most GPUs that you hold at one time: bought, and not sold on.
    public var heldGpus: Int64 = 0
    /// The most GPUs that you have sold at one time.
    public var soldGpus: Int64 = 0
    /// The GPU time that you have sold.
    public var soldGpuSeconds: Int64 = 0
    /// What that brings, in micro-units.
    public var bookedMicros: Int64 = 0
    /// The most GPUs that your firm offers have free at one time.
    public var freeGpus: Int64 = 0
    /// The GPU time that they have free.
    public var freeGpuSeconds: Int64 = 0
    /// Your lowest price for that time, in micro-units per GPU-hour.
    public var askMicros: Int64?
    /// The lowest price that others ask. Nil also if you sell nothing in this class.
    public var marketMicros: Int64?

    /// A period in which the node has nothing.
    public init(startMs: Timestamp, endMs: Timestamp) {
      self.startMs = startMs
      self.endMs = endMs
    }
  }

  /// The class.
  public var gpuClass: String
  /// The same periods as in the curve.
  public var rows: [Row]

  public init(gpuClass: String, rows: [Row]) {
    self.gpuClass = gpuClass
    self.rows = rows
  }
}

extension API {
  /// What the node holds, has sold and still offers, for each class in which it has any hours.
  public static let calendar: APIRoute<NoBody, [CalendarDocument]> = APIRoute(.get, "calendar", need: .book)
}
