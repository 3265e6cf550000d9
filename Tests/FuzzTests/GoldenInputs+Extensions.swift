import FuzzTargets
import Gossip
import Market
import NodeCrypto
import Profiles
import Settlement
import Wire

/// Inputs of a later version, which only the third format takes.
extension GoldenInputs {
  /// A feed with an extension field in every place that can have one.
  func extendedFeed() throws -> [SignedEntry] {
    let required = ExtensionField(number: 20, value: [1])
    let optional = ExtensionField(number: 21, value: [])
    var offers = try WirePayload.decode(Array(try WireEntry.decode(self["offer_entry"]).payload))
    offers.operations += offers.operations
    offers.operations[0].offer.append(optional)
    offers.operations[1].offer.append(required)
    var operations = WirePayload()
    operations.operations = [optional, required].map { field in
      var operation = WireOperation()
      operation.append(field)
      return operation
    }
    var checkpoint = try WirePayload.decode(self["checkpoint_payload"])
    checkpoint.operations[0].checkpoint.append(optional)
    checkpoint.operations[0].checkpoint.orders[0].offer.append(required)

    let network = FuzzMarket.extensible.networkID
    var head = Head.origin(of: network)
    return zip([offers, operations, checkpoint], [0, 1000, 100_000]).map { payload, delay in
      let entry = SignedEntry(
        after: head, time: FuzzMarket.start + TimeSpan(delay), payload: payload.encoded(),
        identity: FuzzMarket.provider,
        network: network)
      head = entry.head
      return entry
    }
  }

  func extendedEntries() throws -> [String: [UInt8]] {
    Dictionary(uniqueKeysWithValues: try extendedFeed().map { ("extended-\($0.sequence)", $0.bytes) })
  }

  static func extendedBulletins() -> [String: [UInt8]] {
    let network = FuzzMarket.genesis.networkID
    let heartbeat = Heartbeat(time: FuzzMarket.start, sequence: 1)
    let unknown = BulletinExtension(time: FuzzMarket.start, kind: 1, content: [1])
    return [
      "heartbeat": heartbeat.signed(by: FuzzMarket.provider, network: network).bulletin.bytes,
      "extension": unknown.signed(by: FuzzMarket.provider, network: network).bulletin.bytes,
    ]
  }

  func extendedMessages() throws -> [String: [UInt8]] {
    var push = WirePeerMessage()
    push.push.entries = try extendedFeed().map(\.wire)
    var heartbeats = WirePeerMessage()
    heartbeats.bulletins.heartbeatRequest = true
    let unknown = ExtensionField(number: 99, value: [1])
    return ["extended": Self.framed([push.encoded(), heartbeats.encoded(), unknown.encoded()])]
  }
}
