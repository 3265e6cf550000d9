import Gossip
import Market
import NodeCrypto
import OrderBook
import Profiles
import Settlement
import Simulator
import Testing
import Wire

@testable import NodeCore

@Suite("what later versions add to the third format")
struct ExtensionTests {
  static let required = ExtensionField(number: 22, value: [1])
  static let optional = ExtensionField(number: 21, value: [])

  let genesis = SimulatedMarket.genesis()
  let network: VirtualNetwork
  let node: VirtualNode
  /// It hears everything from `node`.
  let neighbour: VirtualNode
  let later: Puppet
  let link: ConnectionID

  init() throws {
    network = VirtualNetwork(genesis: genesis, seed: 65)
    node = network.addNode()
    neighbour = network.addNode()
    network.settleIn()
    later = network.addPuppet(identity: identity(7))
    link = later.connect(to: node)
    network.run(for: 200)
  }

  private var emptyFeed: HandwrittenFeed { HandwrittenFeed(identity: later.identity, genesis: genesis) }

  private func payload(_ operation: Operation, changed change: (inout WireOperation) -> Void) throws -> [UInt8] {
    var payload = try WirePayload.decode(HandwrittenFeed.payload([operation], genesis))
    change(&payload.operations[0])
    return payload.encoded()
  }

  private func offer(with field: ExtensionField, at dollars: Double = 2) throws -> [UInt8] {
    try payload(.place(genesis.offer(4, at: dollars))) { $0.offer.append(field) }
  }

  /// A checkpoint that restates the offer of the first entry with nothing taken.
  private func checkpoint(of feed: HandwrittenFeed, changed change: (inout WireCheckpoint) -> Void = { _ in }) throws
    -> [UInt8]
  {
    let position = FeedPosition(sequence: 1, index: 0)
    var items = CheckpointItems()
    items.orders = [
      CheckpointItems.LiveOrder(
        position: position, time: feed.entries[0].time, priority: position, body: genesis.offer(4, at: 2))
    ]
    var counts = FeedCounts()
    counts.since = feed.entries[0].time
    let totals = CheckpointTotals(rateLeft: 1000 * 1000, counts: counts)
    let part = CheckpointPart(first: feed.head.sequence + 1, totals: totals, items: items, isLast: true)
    return try payload(.checkpoint(part)) { change(&$0.checkpoint) }
  }

  private func sell(_ feed: inout HandwrittenFeed, nonce: UInt64, extensions: [ExtensionField] = []) {
    let deals = DealBuilder(genesis: genesis)
    var terms = deals.propose(
      offer: feed.orderID(sequence: 1), bid: feed.orderID(sequence: 99), provider: later.identity, buyer: identity(8),
      gpus: 4, from: 60, until: 120, deadline: network.time + 5000, nonce: nonce
    ).statement
    terms.extensions = extensions
    let signed = terms.signed(by: identity(8), network: genesis.networkID)
    feed.append([deals.accept(signed, in: feed, at: network.time)], at: network.time)
  }

  /// Pushes a feed, and checks that both nodes hold it and blame nobody.
  private func publish(_ feed: HandwrittenFeed, sourceLocation: SourceLocation = #_sourceLocation) {
    later.push(feed.entries, over: link)
    network.run(for: 1000)
    for reader in [node, neighbour] {
      #expect(reader.core?.feeds.head(of: later.nodeID) == feed.head, sourceLocation: sourceLocation)
      #expect(reader.core?.doubtedAuthors == [] && reader.core?.fraudProofs.count == 0, sourceLocation: sourceLocation)
    }
    #expect(later.openLinks.contains(link), sourceLocation: sourceLocation)
  }

  private var unknown: Int { neighbour.ask { $0.unknownOrders(now: neighbour.time).orderCount } }

  @Test("an order with a required field is carried but never traded; an optional field changes nothing")
  func orderFields() throws {
    var feed = emptyFeed
    feed.append(payload: try offer(with: Self.required, at: 1), at: network.time)
    feed.append(payload: try offer(with: Self.optional, at: 2), at: network.time)
    feed.append([.unknown(Self.optional)], at: network.time)
    publish(feed)
    try network.place(genesis.bid(1, at: 3), on: neighbour)
    #expect(neighbour.core?.tradeTable.sorted.map(\.terms.offer) == [feed.orderID(sequence: 2)] && unknown == 1)
  }

  @Test("an amend can take an order out of the book, and only a checkpoint brings it back")
  func amend() throws {
    var feed = emptyFeed
    feed.append([.place(genesis.offer(4, at: 2))], at: network.time)
    let amend = Operation.amend(feed.orderID(sequence: 1), genesis.offer(4, at: 2))
    feed.append(payload: try payload(amend) { $0.amend.offer.append(Self.required) }, at: network.time)
    feed.append([amend], at: network.time)
    publish(feed)
    #expect(neighbour.core?.book.count == 0 && unknown == 1)
    feed.append(payload: try checkpoint(of: feed), at: network.time)
    publish(feed)
    #expect(neighbour.core?.book.count == 1 && unknown == 0)
  }

  @Test("a required operation hides its author's orders until a checkpoint that has no required field")
  func requiredOperation() throws {
    var feed = emptyFeed
    feed.append([.place(genesis.offer(4, at: 1)), .place(genesis.offer(4, at: 5))], at: network.time)
    feed.append([.unknown(Self.required)], at: network.time)
    for (field, listed) in [(Self.required, 0), (Self.optional, 1)] {
      publish(feed)
      #expect(neighbour.core?.book.count == 0 && unknown > 0)
      feed.append(payload: try checkpoint(of: feed) { $0.append(field) }, at: network.time)
      publish(feed)
      #expect(neighbour.core?.book.count == listed)
    }
  }

  @Test(
    "selling the same hours twice proves nothing if the order or an operation is unknown", arguments: [true, false])
  func noOverfill(isOrderUnknown: Bool) throws {
    var feed = emptyFeed
    feed.append(payload: try offer(with: isOrderUnknown ? Self.required : Self.optional), at: network.time)
    sell(&feed, nonce: 1)
    feed.append([.unknown(isOrderUnknown ? Self.optional : Self.required)], at: network.time)
    sell(&feed, nonce: 2)
    publish(feed)
    let proof = try #require(FraudProof(.overfill, entries: feed.entries))
    #expect(OperationCodec(genesis: genesis).verdict(on: proof) == .unknown)
    later.send(proof, over: link)
    publish(feed)
  }

  @Test("an unknown operation does not hide that a checkpoint drops a sale of a plain order")
  func stillProven() throws {
    var feed = emptyFeed
    feed.append([.place(genesis.offer(4, at: 2))], at: network.time)
    sell(&feed, nonce: 1)
    feed.append([.unknown(Self.required)], at: network.time)
    feed.append(payload: try checkpoint(of: feed), at: network.time)
    later.push(feed.entries, over: link)
    network.run(for: 1000)
    #expect(neighbour.core?.fraudProofs.map(\.kind) == [.falseCheckpoint])
  }

  @Test(
    "terms with any unknown field take their GPUs, but are neither shown nor verified", arguments: [required, optional])
  func terms(field: ExtensionField) throws {
    var feed = emptyFeed
    feed.append([.place(genesis.offer(4, at: 2))], at: network.time)
    sell(&feed, nonce: 1, extensions: [field])
    publish(feed)
    let core = try neighbour.running()
    #expect(core.tradeTable.count == 0 && core.record(of: later.nodeID).settled == 1)
    #expect(core.book.state(of: feed.orderID(sequence: 1))?.calendar?.minimumFree(in: genesis.slots(60, 120)) == 0)
    guard case .accept(let terms, _) = try OperationCodec(genesis: genesis).operations(of: feed.entries[1])[0] else {
      Issue.record("the second entry is no accept")
      return
    }
    #expect(throws: TermsError.laterVersion(field: field.number)) { try Terms(decoding: terms.bytes) }
  }

  @Test("unknown messages, links, proofs and bulletins cost their sender nothing, and the bulletins spread")
  func messages() throws {
    var feed = emptyFeed
    feed.append([], at: network.time)
    publish(feed)
    later.send(ExtensionField(number: 99, value: [1]).encoded(), over: link)
    later.send(.bulletins(WireBulletins()), over: link)
    var request = WireNeighbour()
    request.kind = .UNRECOGNIZED(9)
    later.send(.neighbour(request), over: link)
    var proof = WireFraudProof()
    proof.kind = .UNRECOGNIZED(9)
    proof.entries = [feed.entries[0].wire]
    later.send(encodedProof: proof.encoded(), over: link)
    let bulletins = (1...9).map { kind in
      BulletinExtension(time: network.time - 100 + TimeSpan(kind), kind: kind, content: [1, 2, 3])
        .signed(by: later.identity, network: genesis.networkID).bulletin
    }
    for bulletin in bulletins {
      node.post(.bulletinVerified(Bulletin.verifying(bulletin.bytes, network: genesis.networkID), connection: link))
    }
    publish(feed)
    neighbour.crash(commitSurvives: true)
    neighbour.start()
    #expect(neighbour.core?.board.byteCount == bulletins.dropFirst().reduce(0) { $0 + $1.bytes.count })
  }

  @Test("a node does not continue its own feed while that has orders which it cannot read")
  func downgrade() throws {
    var feed = emptyFeed
    feed.append(payload: try offer(with: Self.required), at: network.time)
    publish(feed)
    network.close(link, from: later.index)
    let restored = network.addNode(identity: later.identity)
    network.run(for: 30_000)
    #expect(throws: CommandRefusal.waiting(.laterVersion)) { try network.place(genesis.offer(1, at: 2), on: restored) }
    #expect(restored.core?.feeds.head(of: later.nodeID) == feed.head)
  }

  @Test(
    "anything else is still refused",
    arguments: [
      [0xAA, 0x01, 0x00, 0xA2, 0x01, 0x00],  // 21 before 20
      [0xA2, 0x01, 0x00, 0xA2, 0x01, 0x00],  // 20 twice
      [0xA2, 0x01, 0x80, 0x00],  // a padded length
      [0xA2, 0x81, 0x00, 0x00],  // a padded tag
      [0xA0, 0x01, 0x01],  // a number instead of bytes
      [0x9A, 0x01, 0x00],  // field 19
      [0xA2, 0x01, 0x00, 0x58, 0x01],  // a known field after it
      [0x42, 0x03, 0xA2, 0x01, 0x00],  // inside the attributes
    ] as [[UInt8]])
  func malformed(suffix: [UInt8]) throws {
    let plain = try WirePayload.decode(HandwrittenFeed.payload([.place(genesis.offer(4, at: 2))], genesis))
    var offer = plain.operations[0].offer
    // The suffix may then follow with any field.
    let expiry = offer.expiryMs
    offer.expiryMs = 0
    var tail = WireOffer()
    tail.expiryMs = expiry
    let fields =
      suffix[0] == 0x42 ? offer.encoded() + suffix + tail.encoded() : offer.encoded() + tail.encoded() + suffix
    var feed = emptyFeed
    let entry = feed.append(payload: [0x0A, UInt8(fields.count + 2), 0x0A, UInt8(fields.count)] + fields, at: epoch)
    #expect(throws: OperationError.self) { try OperationCodec(genesis: genesis).operations(of: entry) }
  }

  @Test("interruptible hours go only to a bid that asks for them, and its receipt has the offer's notice")
  func interruptible() throws {
    let notice = InterruptionNotice(milliseconds: 60_000)
    let offer = try network.place(genesis.offer(4, at: 1).with(offer: { $0.attributes.notice = notice }), on: node)
    network.run(for: 1000)
    for (gpus, shortestMs) in [(1, 0), (2, 61_000), (3, 30_000)] as [(Int32, TimeSpan)] {
      let shortest = InterruptionNotice(milliseconds: shortestMs)
      try network.place(genesis.bid(gpus, at: 3).with(bid: { $0.requirements.minimumNotice = shortest }), on: neighbour)
    }
    network.run(for: 5000)
    let trades = try #require(node.core?.tradeTable.sorted)
    #expect(trades.map(\.terms.gpus) == [3] && trades.map(\.terms.notice) == [notice])

    // The lease is still in a firm renter's way after its offer is gone.
    _ = try network.cancel(offer, on: node)
    network.run(for: 1000)
    let waits = [genesis.slots(60, 120), genesis.slots(120, 180)].map { slots in
      let match = Match(
        offer: offer, bid: offer, takerSide: .bid, gpus: 4, slots: slots, price: Price(micros: 1),
        gpuClass: TestMarket.h100)
      return neighbour.ask {
        $0.tiers(of: trades[0].terms.provider).wait(for: match, now: genesis.start(of: slots.start))
      }
    }
    #expect(waits == [TimeSpan.minute + genesis.limits.proposalMilliseconds, 0])
  }
}
