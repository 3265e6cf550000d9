import Gossip
import Records
import Wire

/// Why a relay refuses a request. It is a code, so that no text of a stranger reaches the user.
public enum RelayRefusal: UInt8, CaseIterable, Error, Sendable, CustomStringConvertible {
  /// The owner has turned relaying off.
  case disabled = 1
  /// The target is not connected to the relay.
  case targetNotConnected
  /// The receipt is invalid, too old, or of other nodes.
  case noTrade
  /// A stream needs a live trade.
  case tradeNotLive
  /// The relay, the caller or the caller's address has the maximum number of circuits.
  case tooManyCircuits
  /// The caller sends requests too quickly.
  case tooManyRequests
  /// The relay's monthly traffic or the two nodes' share of it is used up.
  case budgetSpent
  /// The target did not answer in time.
  case targetSilent

  /// Whether the relay lacks the capacity, so that neither of the two nodes is at fault.
  public var isShortage: Bool { self == .budgetSpent || self == .tooManyCircuits }

  /// The refusal for people.
  public var description: String {
    switch self {
    case .disabled: "it does not act as a relay"
    case .targetNotConnected: "the other node is not connected to it"
    case .noTrade: "it does not accept the trade's receipt"
    case .tradeNotLive: "it knows of no active trade between the two nodes"
    case .tooManyCircuits: "it has reached its limit of relayed connections"
    case .tooManyRequests: "it has received too many requests"
    case .budgetSpent: "its traffic allowance is used up"
    case .targetSilent: "the other node is not responding to it"
    }
  }
}

/// What the answer to a roll call says of one node.
public enum Attendance: UInt8, CaseIterable, Sendable {
  /// It is not connected there.
  case absent = 0
  /// It is, and has a worker.
  case withWorker
  /// It is, and has none.
  case withoutWorker
}

/// A relay's answer to a request for a circuit, a ping, a roll call or its terms.
public struct RelayAnswer: Hashable, Sendable, WireCoded {
  /// The longest encoding in bytes.
  public static let maximumBytes = 128

  /// Why the request is refused; nil if it is granted.
  public let refusal: RelayRefusal?
  /// Of an introduction: where the other node's leg comes from.
  public let address: PeerAddress?
  public let terms: RelayTerms?
  /// Of a roll call: one for each node, in the order of the request.
  public let roll: [Attendance]

  public init(
    refusal: RelayRefusal? = nil, address: PeerAddress? = nil, terms: RelayTerms? = nil, roll: [Attendance] = []
  ) {
    self.roll = roll
    self.refusal = refusal
    self.address = address
    self.terms = terms
  }

  /// The generated message.
  public var wire: WireRelayAnswer {
    var wire = WireRelayAnswer()
    wire.refusal = UInt32(refusal?.rawValue ?? 0)
    wire.address = address?.description ?? ""
    if let terms { wire.terms = terms.wire }
    wire.roll = .init(roll.map(\.rawValue))
    return wire
  }

  /// Reads an answer.
  public init(wire: WireRelayAnswer) throws(DocumentError) {
    address = try Field.address(wire.address, "address")
    terms = wire.hasTerms ? try RelayTerms(wire: wire.terms) : nil
    roll = try wire.roll.map { byte throws(DocumentError) in try Field.choice(UInt32(byte), "roll") }
    refusal = wire.refusal == 0 ? nil : try Field.choice(wire.refusal, "refusal") as RelayRefusal
  }
}
