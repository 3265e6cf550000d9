import Gossip
import NIOCore
import NodeCore
import Transport

extension NodeRuntime {
  /// An input of the writer.
  enum Input {
    case event(NodeEvent)
    /// The result of checking an entry.
    case verified(VerificationPool.Outcome)
    case connected(Connection)
    /// A connection that this node opened, and the address that it dialled.
    case dialed(Connection, PeerAddress)
    /// A message or a piece of one, its approximate length, and the credit of the whole message.
    case message(PeerMessage, byteCount: Int, Credit)
    case writable(Connection)
    case disconnected(Connection)

    /// Whether the input is something that a peer has sent, and would send again.
    var isFromPeer: Bool {
      switch self {
      case .verified, .message, .event(.receiptsVerified), .event(.bulletinVerified), .event(.proofVerified): true
      default: false
      }
    }
  }

  /// The inputs that wait for the writer.
  struct Inbox {
    /// Whether the writer is scheduled to take inputs. It is from the start, because the node takes the first ones when
    /// it begins; what peers send before that waits.
    var isScheduled = true

    /// The node's own events, and connections that have room again.
    private var events = CircularBuffer<Input>()
    /// The results for entries, by connection.
    private var outcomes = FairQueue<Input>()
    /// Of each connection its opening, then its messages, then its end.
    private var messages = FairQueue<Input>()

    /// How many inputs of each kind wait.
    var counts: (events: Int, entries: Int, messages: Int) { (events.count, outcomes.count, messages.count) }

    mutating func add(_ input: Input) {
      switch input {
      case .event, .writable: events.append(input)
      case .verified(let outcome):
        outcomes.append(input, from: outcome.credit.connection.id, byteCount: outcome.entry.bytes.count)
      case .message(_, let byteCount, let credit):
        messages.append(input, from: credit.connection.id, byteCount: byteCount)
      case .connected(let connection), .dialed(let connection, _), .disconnected(let connection):
        messages.append(input, from: connection.id, byteCount: 0)
      }
    }

    /// Takes the next inputs: some events, then about `byteCount` bytes of entries and as many of messages. So no kind
    /// of input and no connection keeps the others waiting.
    ///
    /// - Returns: the inputs, and whether more wait.
    mutating func takeBatch(events count: Int, byteCount: Int) -> (inputs: [Input], hasMore: Bool) {
      var inputs = Array(events.prefix(count))
      events.removeFirst(inputs.count)
      outcomes.removeFirst(upTo: byteCount, into: &inputs)
      messages.removeFirst(upTo: byteCount, into: &inputs)
      return (inputs, !messages.isEmpty || !outcomes.isEmpty || !events.isEmpty)
    }
  }
}
