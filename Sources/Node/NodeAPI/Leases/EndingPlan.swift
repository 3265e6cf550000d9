import Market
import NodeCrypto

/// What ending a lease and its extensions now would cost and affect.
public struct EndingPlan: Codable, Hashable, Sendable {
  /// The rule that sets the cost.
  public enum Reason: String, OpenEnum {
    case timeUsed = "time_used"
    case wholeWindow = "whole_window"
    /// The provider bills by use, but the lease was booked ahead.
    case booking
    /// The rest is owed only if the reported machine turns out to work.
    case reported
    /// This node is the provider.
    case sold
    case unknown
  }

  /// How a renter can pay less.
  public enum Alternative: String, OpenEnum {
    case resell, unknown
  }

  /// The most that the lease and its extensions cost in all, in micro-units. For a rental, earlier leases count too.
  public var costMicros: Int64
  /// The rule that sets the cost.
  public var reason: Reason
  /// The cheaper ways, the best first.
  public var alternatives: [Alternative] = []
  /// The ids of the extensions that end too.
  public var extensions: [TradeID] = []
  /// The ids of the leases whose remaining hours are owed, and can be resold before the end.
  public var resalable: [TradeID]?
  /// The workspace that gets the files.
  public var workspace: String?
  /// `true` if it is saved before the end, on billed time, because the provider's next renter could evict the files.
  public var savesFirst: Bool?
  /// How long that should take; nil if it is not known.
  public var savingMs: TimeSpan?
  /// The job that loses its machine.
  public var job: JobID?
  /// What happens, in sentences.
  public var notes: [String] = []
  /// What is owed for unused time, or may be lost, in sentences.
  public var warnings: [String] = []

  public init(costMicros: Int64, reason: Reason) {
    self.costMicros = costMicros
    self.reason = reason
  }

  /// All of its sentences, safe to print.
  public var text: String { TerminalText.clean((warnings + notes).joined(separator: " ")) }
}
