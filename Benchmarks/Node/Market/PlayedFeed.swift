import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Wire

/// Writes the feed of one member as its node would, and keeps what its checkpoints have to state.
struct PlayedFeed: Sendable {
  let identity: Identity
  let genesis: Genesis
  private(set) var head: Head
  /// What has been written since the last call of ``takeEntries()``.
  private(set) var entries: [SignedEntry] = []
  private var counts = FeedCounts()
  private var offer: PlayedOffer?
  private var entriesSinceCheckpoint = 0
  private var clock: CheckpointClock

  /// The empty feed of a new key.
  init(genesis: Genesis, using generator: inout SplitMix64) {
    self.init(of: Identity(seed: Digest.random(using: &generator).bytes), genesis: genesis)
  }

  private init(of identity: Identity, genesis: Genesis) {
    self.identity = identity
    self.genesis = genesis
    head = .origin(of: genesis.networkID)
    clock = CheckpointClock(genesis: genesis)
    clock.hasWritten = true
  }

  /// A feed that begins with a checkpoint at `time`, because all nodes have pruned the entries up to `sequence`.
  init(
    of identity: Identity, prunedThrough sequence: UInt64, at time: Timestamp, counts: FeedCounts,
    offer: PlayedOffer, genesis: Genesis
  ) throws {
    self.init(of: identity, genesis: genesis)
    self.counts = counts
    self.offer = offer
    // Only an entry has a head. Nobody holds this one, so it needs no signature.
    var pruned = WireEntry()
    pruned.author = .init(identity.nodeID.bytes)
    pruned.sequence = sequence
    pruned.previous = .init(genesis.networkID.bytes)
    pruned.timeMs = (time - 1).wire
    let signature = [UInt8](repeating: 0, count: 64)
    head = try SignedEntry(bytes: pruned.encoded(), signature: signature, maximumBytes: .max).head
    writeCheckpoint(at: time)
  }

  /// Returns the entries that have been written, and forgets them.
  mutating func takeEntries() -> [SignedEntry] {
    defer { entries = [] }
    return entries
  }

  // MARK: Selling

  /// The open offer as a renter sees it now.
  var listing: Listing? {
    offer.map { Listing(seller: identity, offer: $0.id, price: $0.price, sequence: head.sequence, entry: head.entry) }
  }

  /// Places the one offer of this feed.
  mutating func place(_ body: Offer, at time: Timestamp) {
    offer = PlayedOffer(body, by: identity.nodeID, sequence: head.sequence + 1, at: time, genesis: genesis)
    write([.place(.offer(body))], at: time)
  }

  /// Cancels the offer.
  mutating func cancel(at time: Timestamp) {
    guard let id = offer?.id else { return }
    offer = nil
    write([.cancel(id)], at: time)
  }

  /// Accepts a sale that a renter has made from the present ``listing``.
  mutating func accept(_ sale: PlayedSale) {
    write([.accept(sale.terms, sale.acceptance)], at: sale.acceptance.statement.time)
    offer?.take(sale.slots)
    counts.accepts += 1
    counts.settled += 1
    counts.sold += sale.gpuTime
  }

  /// Writes the empty entries and checkpoints that are due up to `time`.
  mutating func tick(until time: Timestamp) {
    while head.time + FeedRhythm.entryIntervalMilliseconds <= time {
      write([], at: head.time + FeedRhythm.entryIntervalMilliseconds)
      if entriesSinceCheckpoint >= FeedRhythm.entriesPerCheckpoint { writeCheckpoint(at: head.time + 1) }
    }
  }

  /// A sign of life outside of the feed.
  func heartbeat(at time: Timestamp) -> Bulletin {
    Heartbeat(time: time, sequence: head.sequence).signed(by: identity, network: genesis.networkID).bulletin
  }

  /// Two different entries that both follow the head, as from a node and its restored backup.
  func fork(at time: Timestamp) -> (first: SignedEntry, second: SignedEntry) {
    let earliest = max(time, head.time)
    return (entry(with: [], at: earliest), entry(with: [], at: earliest + 1))
  }

  // MARK: Renting

  /// Writes a bid for one GPU with its proposal, and then the receipt.
  mutating func rent(_ slots: SlotRange, from listing: Listing, at time: Timestamp) -> PlayedSale {
    let bid = Bid(
      gpuClasses: GPUClassList(Listing.gpuClass), gpus: 1, durationSlots: slots.count, window: slots,
      price: listing.price, minimumGPUs: 1, expiry: time + Milliseconds.minute, timeInForce: .fillOrKill)
    let position = OperationPosition(author: identity.nodeID, time: time, sequence: head.sequence + 1, index: 0)
    let id = position.orderID(network: genesis.networkID)
    let sale = listing.sale(of: slots, to: identity, bid: id, at: time, genesis: genesis)
    write([.place(.bid(bid)), .propose(sale.terms)], at: time)
    write([.receipt(sale.acceptance), .cancel(id)], at: sale.acceptance.statement.time + Listing.answerMilliseconds)
    counts.proposals += 1
    counts.settled += 1
    counts.bought += sale.gpuTime
    return sale
  }

  // MARK: Checkpoints

  /// Writes the checkpoint of a member who has nothing open, if it is due by `now`.
  mutating func close(now: Timestamp) {
    let pause = FeedRhythm.closingMilliseconds
    guard head.time + pause < now else { return }
    writeCheckpoint(at: head.time + pause)
  }

  /// Writes the checkpoint that a node's own clock asks for at `time`, if any.
  ///
  /// - Parameter isIdle: whether the member has nothing open.
  mutating func restateIfDue(at time: Timestamp, isIdle: Bool) {
    let closes = isIdle && clock.closingTime ?? .maximum <= time
    guard time > head.time, closes || clock.isDue(restatesAccepts: false) else { return }
    writeCheckpoint(at: time)
  }

  /// - Precondition: `time` is after the head's. The laboratory's rate is then full again.
  private mutating func writeCheckpoint(at time: Timestamp) {
    let totals = CheckpointTotals(rateLeft: genesis.limits.entryBurst * 1000, counts: counts)
    let part = CheckpointPart(first: head.sequence + 1, totals: totals, items: CheckpointItems(), isLast: true)
    let codec = OperationCodec(genesis: genesis)
    let payload = offer?.payload(restatedIn: part, codec: codec) ?? codec.encode(.checkpoint(part))
    append(entry(with: payload, at: time), role: .checkpointStart(rateLeft: totals.rateLeft, isLast: true))
    entriesSinceCheckpoint = 0
  }

  // MARK: Entries

  private mutating func write(_ operations: [Operation], at time: Timestamp) {
    let codec = OperationCodec(genesis: genesis)
    var payload: [UInt8] = []
    for operation in operations { payload += codec.encode(operation) }
    if head.sequence == 0 { counts.since = time }
    append(entry(with: payload, at: time), role: .plain)
    entriesSinceCheckpoint += 1
  }

  private func entry(with payload: [UInt8], at time: Timestamp) -> SignedEntry {
    SignedEntry(after: head, time: time, payload: payload, identity: identity, network: genesis.networkID)
  }

  private mutating func append(_ entry: SignedEntry, role: EntryRole) {
    clock.note(entry, role: role)
    head = entry.head
    entries.append(entry)
  }
}
