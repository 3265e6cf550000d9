import Gossip
import Market
import NodeCore
import NodeCrypto
import Wire

/// An endpoint of connections.
public protocol Participant: AnyObject {
  /// Its index among the network's participants.
  var index: Int { get }
  /// The node id that it proves in the handshake.
  var nodeID: NodeID { get }
  /// Whether it accepts connections.
  var isListening: Bool { get }
  /// A connection has been opened.
  func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction)
  /// A message has come in.
  func received(_ link: ConnectionID, _ message: [UInt8])
  /// A connection has ended.
  func closed(_ link: ConnectionID)
}

/// Real node cores on a virtual clock, with virtual connections and disks. The same seed gives the same run.
///
/// Everything happens as an event from one queue, in the order of virtual time. Each concern has its own random
/// generator, so that changing one fault does not change the random choices elsewhere.
public final class VirtualNetwork {
  /// The virtual clock's start, which is also the start of a slot.
  public static let epoch = Timestamp(milliseconds: 1_700_000_000_000)

  /// The market.
  public let genesis: Genesis
  /// The run's entries.
  public let pool: EntryPool
  /// Current delays and faults.
  public var conditions: Conditions
  /// Fingerprint of everything that has happened.
  public internal(set) var trace = Trace()
  /// Receives one line for each event; nil to avoid the cost of formatting.
  public var log: ((String) -> Void)?
  /// Observes nodes and messages; nil when nothing has to be observed.
  public var observer: (any Observer)?

  /// The time since the start in microseconds.
  public internal(set) var clock: Int64 = 0
  /// The nodes, in the order in which they were added.
  public private(set) var nodes: [VirtualNode] = []
  /// Number of events handled.
  public private(set) var eventCount = 0

  let seed: UInt64
  /// For network delays and faults.
  var networkChance: SplitMix64
  /// For delays inside nodes: commits, verification, batching and clocks.
  var nodeChance: SplitMix64
  var participants: ContiguousArray<any Participant> = []
  var virtualNodes: ContiguousArray<VirtualNode?> = []
  var reach = Reach()
  var links: ContiguousArray<Link> = []
  var lanes: ContiguousArray<Lane> = []
  var events = EventQueue()
  var posts = Pool<NodeEvent>()
  var dials = Pool<Dial>()
  var services = Pool<Service>()
  private var actions = Pool<() -> Void>()
  /// Gossip parameters for nodes that start from now on.
  public var gossip = GossipParameters.standard

  /// Creates a network without nodes.
  ///
  /// - Parameter seed: the source of all randomness in the run.
  public init(genesis: Genesis, seed: UInt64, conditions: Conditions = Conditions()) {
    self.genesis = genesis
    self.conditions = conditions
    self.seed = seed
    var generator = SplitMix64(seed: seed)
    networkChance = SplitMix64(seed: generator.next())
    nodeChance = SplitMix64(seed: generator.next())
    pool = EntryPool(genesis: genesis)
  }

  /// An empty disk.
  public var emptyStore: VirtualStore { VirtualStore(pool: pool) }

  /// The true time.
  public var time: Timestamp { Self.epoch + elapsed }
  /// The time since the start.
  public var elapsed: TimeSpan { TimeSpan(clock / 1000) }

  // MARK: Time

  /// Calls `action` after `span` milliseconds.
  public func schedule(after span: TimeSpan, _ action: @escaping () -> Void) {
    events.insert(.action, at: clock + span.milliseconds * 1000, subject: 0, payload: actions.put(action))
  }

  /// Drops all that is scheduled, and with it whatever the actions refer to.
  public func discardEvents() {
    events = EventQueue()
    actions = Pool()
  }

  /// Runs until `condition` holds, for at most `span` milliseconds of virtual time. The condition is evaluated every 20
  /// ms.
  ///
  /// - Returns: whether the condition held in time.
  @discardableResult
  public func run(for span: TimeSpan, until condition: () -> Bool = { false }) -> Bool {
    let end = clock + span.milliseconds * 1000
    var nextCheck = clock
    while true {
      if nextCheck <= clock {
        if condition() { return true }
        nextCheck = clock + 20_000
      }
      guard let next = events.nextTime, next <= end, let event = events.popFirst() else { break }
      clock = event.time
      eventCount += 1
      carryOut(event)
    }
    clock = end
    return condition()
  }

  private func carryOut(_ event: Event) {
    switch event.kind {
    case .arrive: arrive(Int(event.subject))
    case .transmit: transmit(Int(event.subject))
    case .dial: dialArrives(dials.take(event.payload))
    case .action: actions.take(event.payload)()
    case .post:
      let posted = posts.take(event.payload)
      node(of: event)?.post(posted)
    case .serve:
      let service = services.take(event.payload)
      node(of: event)?.serve(service)
    case .wake: node(of: event)?.wake(event.payload)
    case .drain: node(of: event)?.drain()
    case .commit: node(of: event)?.endCommit()
    }
  }

  /// The node that an event is for; nil if the event belongs to an earlier life.
  private func node(of event: Event) -> VirtualNode? {
    guard let node = virtualNodes[Int(event.subject)], node.life == Int(event.life) else { return nil }
    return node
  }

  // MARK: Nodes

  /// Adds and starts a node that dials the first node, unless told otherwise.
  @discardableResult
  public func addNode(
    identity ownIdentity: Identity? = nil, bootstrap: [Int] = [0], misconduct: Misconduct? = nil,
    genesis ownGenesis: Genesis? = nil
  ) -> VirtualNode {
    let index = participants.count
    let node = VirtualNode(
      network: self, index: index, identity: ownIdentity ?? Self.identity(100 + index),
      bootstrap: bootstrap.filter { $0 != index }.map { Self.address(of: $0) })
    node.misconduct = misconduct
    node.coreGenesis = ownGenesis ?? genesis
    participants.append(node)
    virtualNodes.append(node)
    nodes.append(node)
    reach.addParticipant()
    node.start()
    return node
  }

  /// Adds some nodes that dial the first one.
  public func addNodes(_ count: Int) -> [VirtualNode] { (0..<count).map { _ in addNode() } }

  /// Adds a participant that is not a simulated node. `make` receives its index.
  public func addParticipant<Newcomer: Participant>(_ make: (Int) -> Newcomer) -> Newcomer {
    let participant = make(participants.count)
    participants.append(participant)
    virtualNodes.append(nil)
    reach.addParticipant()
    return participant
  }

  public static func identity(_ number: Int) -> Identity {
    var seed = [UInt8](repeating: 0, count: Identity.seedByteCount)
    for byte in 0..<4 { seed[byte] = UInt8(truncatingIfNeeded: number >> (8 * byte)) }
    return Identity(seed: seed)
  }

  /// The address of a participant. Addresses are spread over many network groups, like those of machines on the
  /// internet.
  public static func address(of index: Int) -> PeerAddress {
    PeerAddress(host: host(of: index), port: 47100)
  }

  static func host(of index: Int) -> String {
    var mixer = SplitMix64(seed: UInt64(index))
    let group = mixer.next()
    return "\(32 + group % 64).\((group >> 8) & 255).\((index >> 8) & 255).\(index & 255)"
  }

  func index(of address: PeerAddress) -> Int? {
    let parts = address.host.split(separator: ".").compactMap { Int($0) }
    guard address.port == 47100, parts.count == 4 else { return nil }
    let index = parts[2] << 8 | parts[3]
    return participants.indices.contains(index) && Self.host(of: index) == address.host ? index : nil
  }

  // MARK: Trace

  func note(_ kind: TraceKind, _ one: Int, _ other: UInt64 = 0) {
    trace.mix(UInt64(kind.rawValue) << 56 | UInt64(truncatingIfNeeded: one))
    trace.mix(UInt64(bitPattern: clock))
    trace.mix(other)
  }

  func tell(_ line: @autoclosure () -> String) {
    guard let log else { return }
    let milliseconds = String(clock / 1000)
    log(String(repeating: " ", count: max(0, 8 - milliseconds.count)) + milliseconds + " ms  " + line())
  }
}

/// Observes a run, to count messages, measure deliveries or check rules.
public protocol Observer: AnyObject {
  func sends(_ message: [UInt8], from node: VirtualNode, over link: ConnectionID)
  /// A node hands an entry to its disk.
  func persists(_ entry: SignedEntry, number: Int32, at node: VirtualNode)
  /// A node's own entry is durable and may be seen by others from now on.
  func isDurable(_ sequence: UInt64, at node: VirtualNode)
  func died(_ node: VirtualNode)
  /// A node ends a connection.
  func disconnects(_ cause: DisconnectCause, from participant: any Participant, at node: VirtualNode)
}
