import NIOCore
import NodeCrypto
import Synchronization
import Wire

/// All channels of a transport. It admits new ones, finds established connections, and lists what a shutdown must
/// close.
///
/// | entry | event | next |
/// |---|---|---|
/// | none | `admitInbound`, `admitOutbound` | admitted, without a channel yet when outbound |
/// | admitted | `attach` | with a channel, in its handshake |
/// | in its handshake | `activate` | with a connection |
/// | in its handshake | `becomeStream` | a stream, which counts against limits of its own |
/// | in its handshake | `becomeCircuit` | one end of a circuit, which the layer above limits |
/// | any | `release` | none |
///
/// After `beginShutdown` every step but the last is refused.
final class ConnectionRegistry: Sendable {
  private struct Entry {
    let group: AddressGroup?
    var channel: (any Channel)?
    var connection: Connection?
    /// The other end of a stream.
    var streamNode: NodeID?
    var isCircuit = false

    var carriesPlainBytes: Bool { streamNode != nil || isCircuit }
  }

  private struct State: Sendable {
    var admission: AdmissionControl
    var streams: StreamLimits
    var entries: [ConnectionID: Entry] = [:]
    var listeners: [any Channel] = []
    var lastID: UInt64 = 0
    var isShutDown = false
    var refusesInbound: Bool = false

    mutating func add(_ entry: Entry) -> ConnectionID {
      lastID += 1
      let id = ConnectionID(rawValue: lastID)
      entries[id] = entry
      return id
    }
  }

  /// What a shutdown finds, in the order of admission.
  struct Remainder: Sendable {
    let listeners: [any Channel]
    let handshakes: [any Channel]
    let connections: [Connection]
    let streams: [any Channel]
    /// The channels of all three.
    let channels: [any Channel]
  }

  private let state: Mutex<State>

  /// An empty registry.
  init(_ configuration: TransportConfiguration) {
    state = Mutex(State(admission: AdmissionControl(configuration), streams: StreamLimits(configuration)))
  }

  /// The established connections, in the order of admission.
  var connections: [Connection] {
    state.withLock { $0.entries.values.compactMap(\.connection) }.sorted { $0.id < $1.id }
  }

  /// The established connection with this id.
  func connection(_ id: ConnectionID) -> Connection? {
    state.withLock { $0.entries[id]?.connection }
  }

  /// How many streams are open.
  var streamCount: Int { state.withLock { $0.streams.count } }

  /// Whether `beginShutdown` was called.
  var isShutDown: Bool { state.withLock { $0.isShutDown } }

  var refusesInbound: Bool { state.withLock { $0.refusesInbound } }

  func setRefusesInbound(_ refuses: Bool) { state.withLock { $0.refusesInbound = refuses } }

  /// Adds an accepted channel, until it closes.
  ///
  /// - Throws: `shutdown`, `tooManyConnections`, `tooManyConnectionsFromAddress`.
  func admitInbound(_ channel: any Channel) throws(DisconnectReason) -> ConnectionID {
    let group = AddressGroup(channel.remoteAddress)
    let id = try unlessShutDown { (state) throws(DisconnectReason) in
      try state.admission.admitInbound(from: group)
      return state.add(Entry(group: group, channel: channel))
    }
    channel.closeFuture.whenComplete { _ in self.release(id) }
    return id
  }

  /// Adds a connection that is about to be dialed. It must be released or attached.
  ///
  /// - Throws: `shutdown`, `tooManyConnections`.
  func admitOutbound() throws(DisconnectReason) -> ConnectionID {
    try unlessShutDown { (state) throws(DisconnectReason) in
      try state.admission.admitOutbound()
      return state.add(Entry(group: nil))
    }
  }

  /// Gives a dialed connection its channel; it is released when that closes.
  ///
  /// - Throws: `shutdown`. The caller closes the channel then.
  func attach(_ channel: any Channel, to id: ConnectionID) throws(DisconnectReason) {
    channel.closeFuture.whenComplete { _ in self.release(id) }
    try unlessShutDown { $0.entries[id]?.channel = channel }
  }

  /// Adds the connection that a handshake led to.
  ///
  /// - Throws: `shutdown`.
  func activate(_ connection: Connection) throws(DisconnectReason) {
    try unlessShutDown { $0.entries[connection.id]?.connection = connection }
  }

  /// Makes a connection a stream with `node`, as its handshake has shown it to be.
  ///
  /// - Throws: `shutdown`, `tooManyStreams`, `tooManyStreamsWithNode`. It stays in its handshake then.
  func becomeStream(_ id: ConnectionID, with node: NodeID) throws(DisconnectReason) {
    try unlessShutDown { (state) throws(DisconnectReason) in
      guard let entry = state.entries[id] else { throw .closedByPeer }
      try state.streams.admit(node)
      state.admission.release(entry.group)
      state.entries[id]?.streamNode = node
    }
  }

  /// Makes a connection one end of a circuit that this node relays.
  ///
  /// - Throws: `shutdown`, `closedByPeer`.
  func becomeCircuit(_ id: ConnectionID) throws(DisconnectReason) {
    try unlessShutDown { (state) throws(DisconnectReason) in
      guard let entry = state.entries[id], !entry.isCircuit else { throw .closedByPeer }
      state.admission.release(entry.group)
      state.entries[id]?.isCircuit = true
    }
  }

  /// Removes a connection; nothing when it is removed already.
  func release(_ id: ConnectionID) {
    state.withLock { state in
      guard let entry = state.entries.removeValue(forKey: id), !entry.isCircuit else { return }
      if let node = entry.streamNode { state.streams.release(node) } else { state.admission.release(entry.group) }
    }
  }

  /// Adds a listening channel.
  ///
  /// - Throws: `shutdown`. The caller closes the channel then.
  func add(listener: any Channel) throws(DisconnectReason) {
    try unlessShutDown { $0.listeners.append(listener) }
  }

  private func unlessShutDown<Value: Sendable>(
    _ step: (inout State) throws(DisconnectReason) -> Value
  ) throws(DisconnectReason) -> Value {
    try state.withLock { (state) throws(DisconnectReason) in
      guard !state.isShutDown else { throw .shutdown }
      return try step(&state)
    }
  }

  /// Refuses everything from now on.
  ///
  /// - Returns: what there is to close; after the first call the same again, less what has closed.
  func beginShutdown() -> Remainder {
    state.withLock { state in
      state.isShutDown = true
      let entries = state.entries.sorted { $0.key < $1.key }.map(\.value)
      return Remainder(
        listeners: state.listeners,
        handshakes: entries.filter { $0.connection == nil && !$0.carriesPlainBytes }.compactMap(\.channel),
        connections: entries.compactMap(\.connection),
        streams: entries.filter(\.carriesPlainBytes).compactMap(\.channel),
        channels: entries.compactMap(\.channel))
    }
  }
}
