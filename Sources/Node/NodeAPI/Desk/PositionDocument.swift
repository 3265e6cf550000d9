import Market

/// What this node holds and owes. Amounts are in micro-units.
public struct PositionDocument: Codable, Hashable, Sendable {
  /// The holdings of one class, taken together.
  public struct Hours: Codable, Hashable, Sendable {
    /// The class.
    public var gpuClass: String
    /// The GPUs that are held at each time from now on.
    public var blocks: [GPUBlockDocument]
    /// Their GPU time.
    public var gpuSeconds: Int64 = 0
    /// What it has cost.
    public var costMicros: Int64 = 0
    /// What it is worth by the book, as in `GET /v1/holdings`. Hours without a price count at their cost.
    public var valueMicros: Int64 = 0
    /// What the bids in the book would pay for it now.
    public var bidMicros: Int64 = 0
    /// The gain from hours that were sold on.
    public var soldGainMicros: Int64 = 0

    /// Hours that have not been valued.
    public init(gpuClass: String, blocks: [GPUBlockDocument]) {
      self.gpuClass = gpuClass
      self.blocks = blocks
    }
  }

  /// The sales of one class that have not ended, taken together.
  public struct Sales: Codable, Hashable, Sendable {
    /// The class.
    public var gpuClass: String
    /// The GPUs that are sold at each time from now on.
    public var blocks: [GPUBlockDocument]
    /// Their GPU time.
    public var gpuSeconds: Int64

    public init(gpuClass: String, blocks: [GPUBlockDocument], gpuSeconds: Int64) {
      self.gpuClass = gpuClass
      self.blocks = blocks
      self.gpuSeconds = gpuSeconds
    }
  }

  /// What one provider gets from this node.
  public struct Due: Codable, Hashable, Sendable {
    /// The provider.
    public var node: String
    /// The name that it reports.
    public var name: String?
    /// Your debt, less the payments that it has yet to confirm.
    public var owedMicros: Int64 = 0
    /// Its bills for hours that it delivered by hand, which you have not confirmed.
    public var toConfirmMicros: Int64 = 0
    /// What your open purchases will still cost, less what you have paid ahead.
    public var laterMicros: Int64 = 0
    /// What you have to pay by `deadline_ms`, or a booking lapses.
    public var urgentMicros: Int64?
    /// When the first booking would lapse.
    public var deadlineMs: Timestamp?

    public init(node: String, name: String?) {
      self.node = node
      self.name = name
    }
  }

  /// By class.
  public var hours: [Hours]
  /// What is sold, by class.
  public var sales: [Sales] = []
  /// The providers that get anything, the most urgent first.
  public var dues: [Due]
  /// `true` for a token or a tag. Debts belong to the whole node, and are then left out.
  @OmittedIfFalse public var isPartial: Bool = false
  /// What others owe this node.
  public var receivableMicros: Int64 = 0
  /// What its open sales will still bring.
  public var bookedSalesMicros: Int64 = 0

  /// The position of a node that has sold nothing.
  public init(hours: [Hours], dues: [Due]) {
    self.hours = hours
    self.dues = dues
  }
}

extension API {
  /// What the node holds and owes. For a token or a `tag`, it has only the hours of their orders.
  public static let position: APIRoute<NoBody, PositionDocument> = APIRoute(
    .get, "position", access: .token, need: .book)
}
