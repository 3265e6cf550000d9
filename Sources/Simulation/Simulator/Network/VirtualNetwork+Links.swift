import DequeModule
import Gossip
import Market
import Wire

/// A connection between two participants. The link at index `i` has the lanes `2 × i` (from the caller) and `2 × i +
/// 1`.
struct Link {
  let caller: Int32
  let callee: Int32
  let latencyMicroseconds: Int64
  /// 0 means unlimited bandwidth.
  var bytesPerSecond: Int64
}

/// One direction of a connection, with the state of the end that sends.
struct Lane {
  enum Item {
    case opened
    case message([UInt8])
    case closed
  }

  var isOpen = false
  /// Messages waiting for bandwidth, by priority; empty until the lane is first congested.
  var queues: [Deque<[UInt8]>] = []
  var queuedBytes = 0
  var isTransmitting = false
  /// When the lane has transmitted everything accepted so far.
  var freeAt: Int64 = 0
  var lastArrival: Int64 = 0
  /// Items in transit, in order, with one `arrive` event each.
  var inTransit: Deque<Item> = []
  /// Items held up by a partition, in order.
  var stalled: Deque<Item> = []
}

/// A dial in progress.
struct Dial {
  let caller: Int
  let life: Int
  let address: PeerAddress
  /// The participant at the address; nil when the dial is going to fail.
  let callee: Int?
}

extension VirtualNetwork {
  // MARK: Chance

  /// A random span in microseconds from a range of milliseconds.
  func span(_ range: ClosedRange<Int64>) -> Int64 {
    range.lowerBound == range.upperBound
      ? range.lowerBound * 1000
      : Int64.random(in: range.lowerBound * 1000...range.upperBound * 1000, using: &nodeChance)
  }

  private func occurs(_ perMille: Int64) -> Bool {
    perMille > 0 && Int64(networkChance.next() % 1000) < perMille
  }

  /// A number that depends only on the pair, the seed and `salt`.
  private func draw(_ one: Int, _ other: Int, salt: UInt64) -> UInt64 {
    var mixer = SplitMix64(
      seed: seed &+ salt &* 0x9E37_79B9_7F4A_7C15 ^ UInt64(min(one, other)) << 32 ^ UInt64(max(one, other)))
    return mixer.next()
  }

  /// The one-way latency between two participants in microseconds.
  public func latencyMicroseconds(_ one: Int, _ other: Int) -> Int64 {
    let width = UInt64(conditions.latency.upperBound - conditions.latency.lowerBound) * 1000 + 1
    return conditions.latency.lowerBound * 1000 + Int64(draw(one, other, salt: 1) % width)
  }

  // MARK: Opening

  /// Dials an address. The caller gets the same events as from the real transport.
  package func dial(_ address: PeerAddress, from caller: VirtualNode) {
    note(.dial, caller.index)
    tell("\(caller.index) dials \(address)")
    func schedule(reaching callee: Int?, after microseconds: Int64) {
      let dial = Dial(caller: caller.index, life: caller.life, address: address, callee: callee)
      events.insert(.dial, at: clock + microseconds, subject: Int32(caller.index), payload: dials.put(dial))
    }
    guard let callee = index(of: address) else { return schedule(reaching: nil, after: 50_000) }
    guard reach.connects(caller.index, callee), participants[callee].isListening,
      virtualNodes[callee]?.isResting != true
    else {
      return schedule(reaching: nil, after: Int64.random(in: 10_000...3_000_000, using: &networkChance))
    }
    // One round trip for TCP and one for the first two handshake messages.
    let wait = 4 * latencyMicroseconds(caller.index, callee) + packetDelay(bytes: 256)
    schedule(reaching: callee, after: wait)
  }

  func dialArrives(_ dial: Dial) {
    guard let caller = virtualNodes[dial.caller], caller.life == dial.life else { return }
    guard let callee = dial.callee, reach.connects(dial.caller, callee), participants[callee].isListening else {
      caller.post(.dialFailed(dial.address, isOwn: false))
      return
    }
    let node = participants[callee].nodeID
    guard node != caller.nodeID else {
      caller.post(.dialFailed(dial.address, isOwn: true))
      return
    }
    let link = open(from: dial.caller, to: callee)
    caller.opened(link, peer: node, address: dial.address, direction: .outbound)
    caller.post(.dialed(dial.address, node: node))
  }

  /// Opens a connection. The caller has it at once, the callee when the last handshake message arrives.
  @discardableResult
  public func open(from caller: Int, to callee: Int) -> ConnectionID {
    let index = links.count
    let isSlow = Int64(draw(caller, callee, salt: 2) % 100) < conditions.slowLinkPercent
    links.append(
      Link(
        caller: Int32(caller), callee: Int32(callee), latencyMicroseconds: latencyMicroseconds(caller, callee),
        bytesPerSecond: isSlow ? conditions.slowBytesPerSecond : 0))
    lanes.append(Lane(isOpen: true))
    lanes.append(Lane())
    carry(.opened, 2 * index, bytes: 0)
    return Self.connection(of: 2 * index)
  }

  // MARK: Sending

  private static func connection(of lane: Int) -> ConnectionID { ConnectionID(rawValue: UInt64(lane >> 1 + 1)) }

  private func lane(of link: ConnectionID, from participant: Int) -> Int? {
    let index = Int(link.rawValue) - 1
    guard links.indices.contains(index) else { return nil }
    if links[index].caller == Int32(participant) { return 2 * index }
    return links[index].callee == Int32(participant) ? 2 * index + 1 : nil
  }

  /// The participant that sends on a lane.
  func sender(of lane: Int) -> Int { Int(lane & 1 == 0 ? links[lane >> 1].caller : links[lane >> 1].callee) }

  /// The participant that receives on a lane.
  func receiver(of lane: Int) -> Int { sender(of: lane ^ 1) }

  /// Sends a message. While the lane is congested, messages queue and the most urgent one is sent first.
  public func send(_ message: [UInt8], priority: SendPriority, over link: ConnectionID, from participant: Int) {
    guard let lane = lane(of: link, from: participant), lanes[lane].isOpen else { return }
    guard lanes[lane].isTransmitting || isBacklogged(lane) else {
      carry(.message(message), lane, bytes: message.count + frameOverheadBytes)
      return
    }
    if lanes[lane].queues.isEmpty { lanes[lane].queues = Array(repeating: [], count: SendPriority.allCases.count) }
    lanes[lane].queues[Int(priority.rawValue)].append(message)
    lanes[lane].queuedBytes += message.count
    if lanes[lane].queuedBytes > queueLimitBytes { return breakLink(Int(link.rawValue) - 1) }
    guard !lanes[lane].isTransmitting else { return }
    lanes[lane].isTransmitting = true
    events.insert(.transmit, at: lanes[lane].freeAt, subject: Int32(lane))
  }

  /// Whether the lane is behind by more than a kernel's send buffer holds.
  private func isBacklogged(_ lane: Int) -> Bool {
    let rate = links[lane >> 1].bytesPerSecond
    return rate > 0 && (lanes[lane].freeAt - clock) * rate > 16_384 * 1_000_000
  }

  func transmit(_ lane: Int) {
    guard let first = lanes[lane].queues.firstIndex(where: { !$0.isEmpty }) else {
      lanes[lane].isTransmitting = false
      return
    }
    let message = lanes[lane].queues[first].removeFirst()
    lanes[lane].queuedBytes -= message.count
    carry(.message(message), lane, bytes: message.count + frameOverheadBytes)
    events.insert(.transmit, at: max(clock, lanes[lane].freeAt), subject: Int32(lane))
  }

  /// Additional delay from lost and reordered packets, in microseconds.
  private func packetDelay(bytes: Int) -> Int64 {
    guard conditions.lossPerMille > 0 || conditions.reorderingPerMille > 0 else { return 0 }
    var longest: Int64 = 0
    for _ in 0...(bytes / packetBytes) {
      var delay: Int64 = occurs(conditions.reorderingPerMille) ? 2000 : 0
      // The first retransmission is triggered by acknowledgements of later packets; after that the timeout doubles.
      var timeout: Int64 = 120_000
      while occurs(conditions.lossPerMille), timeout < 16_000_000 {
        delay += timeout
        timeout *= 2
      }
      longest = max(longest, delay)
    }
    return longest
  }

  func carry(_ item: Lane.Item, _ lane: Int, bytes: Int) {
    let link = links[lane >> 1]
    var departure = clock
    if link.bytesPerSecond > 0 {
      let copies = occurs(conditions.duplicationPerMille) ? 2 : 1
      departure = max(clock, lanes[lane].freeAt) + Int64(bytes * copies) * 1_000_000 / link.bytesPerSecond
      lanes[lane].freeAt = departure
    }
    let jitter =
      conditions.jitterMicroseconds > 0
      ? Int64(networkChance.next() % UInt64(conditions.jitterMicroseconds + 1)) : 0
    let arrival = max(
      departure + link.latencyMicroseconds + jitter + packetDelay(bytes: bytes), lanes[lane].lastArrival)
    lanes[lane].lastArrival = arrival
    lanes[lane].inTransit.append(item)
    events.insert(.arrive, at: arrival, subject: Int32(lane))
  }

  // MARK: Arriving

  func arrive(_ lane: Int) {
    let item = lanes[lane].inTransit.removeFirst()
    guard reach.carries(sender(of: lane), receiver(of: lane)), lanes[lane].stalled.isEmpty else {
      lanes[lane].stalled.append(item)
      return
    }
    hand(item, lane)
  }

  /// Resumes delivery after a partition, with the delay of one retransmission.
  func release(_ lane: Int) {
    guard !lanes[lane].stalled.isEmpty, reach.carries(sender(of: lane), receiver(of: lane)) else { return }
    // Held items go before those in transit, which keeps the stream in order.
    let held = lanes[lane].stalled
    let behind = lanes[lane].inTransit
    lanes[lane].stalled = []
    lanes[lane].inTransit = held + behind
    let arrival = max(clock + links[lane >> 1].latencyMicroseconds, lanes[lane].lastArrival)
    lanes[lane].lastArrival = arrival
    for _ in held { events.insert(.arrive, at: arrival, subject: Int32(lane)) }
  }

  private func hand(_ item: Lane.Item, _ lane: Int) {
    let far = lane ^ 1
    let receiver = participants[receiver(of: lane)]
    switch item {
    case .opened:
      guard receiver.isListening else { return carry(.closed, far, bytes: 0) }
      lanes[far].isOpen = true
      let caller = participants[sender(of: lane)]
      receiver.opened(
        Self.connection(of: lane), peer: caller.nodeID,
        address: PeerAddress(host: Self.host(of: caller.index), port: 50_000), direction: .inbound)
    case .message(let bytes):
      note(.arrive, lane)
      trace.mix(bytes)
      if lanes[far].isOpen {
        receiver.received(Self.connection(of: lane), bytes)
      } else if receiver.isListening, lanes[lane].isOpen {
        // A restarted machine does not know the connection and answers with a reset.
        carry(.closed, far, bytes: 0)
      }
    case .closed: breakEnd(far)
    }
  }

  // MARK: Ending

  /// Tells the sender of a lane that its connection has ended.
  func breakEnd(_ lane: Int) {
    guard lanes[lane].isOpen else { return }
    forget(lane)
    note(.closed, lane)
    participants[sender(of: lane)].closed(Self.connection(of: lane))
  }

  private func forget(_ lane: Int) {
    lanes[lane].isOpen = false
    lanes[lane].queues = []
    lanes[lane].queuedBytes = 0
  }

  /// Resets a connection at both ends; everything in transit is lost.
  func breakLink(_ index: Int) {
    tell("the connection between \(links[index].caller) and \(links[index].callee) is reset")
    for lane in [2 * index, 2 * index + 1] { breakEnd(lane) }
  }

  /// Closes a connection at one end. The other end learns of it when the message arrives. Queued messages may be lost.
  public func close(_ link: ConnectionID, from participant: Int, isSilent: Bool = false) {
    guard let lane = lane(of: link, from: participant), lanes[lane].isOpen else { return }
    note(.closed, lane, 1)
    if networkChance.next() & 1 == 0 {
      for queue in lanes[lane].queues {
        for message in queue { carry(.message(message), lane, bytes: message.count + frameOverheadBytes) }
      }
    }
    forget(lane)
    carry(.closed, lane, bytes: 0)
    if !isSilent { participants[participant].closed(link) }
  }

  /// Resets every connection between two participants.
  public func disconnect(_ one: Int, _ other: Int) {
    for (index, link) in links.enumerated()
    where (Int(link.caller), Int(link.callee)) == (one, other) || (Int(link.callee), Int(link.caller)) == (one, other) {
      breakLink(index)
    }
  }

  /// Drops a participant's connections after its process or machine has died. When the process died, the operating
  /// system closes them and peers notice at once; when the machine died (`isSilent`), peers notice only the silence.
  func dropLinks(of participant: Int, isSilent: Bool) {
    for index in links.indices {
      guard let lane = lane(of: Self.connection(of: 2 * index), from: participant), lanes[lane].isOpen else { continue }
      if isSilent { forget(lane) } else { close(Self.connection(of: 2 * index), from: participant, isSilent: true) }
    }
  }
}
