import Gossip
import NodeCore
import NodeCrypto
import Settlement
import Wire

/// A history request that a node is answering from its store, a few entries at a time.
struct Service {
  let link: ConnectionID
  let request: UInt64
  var ranges: ArraySlice<FeedRange>
  /// The next sequence of the first range.
  var next: UInt64
}

/// Carries out the core's effects.
extension VirtualNode {
  /// Maximum number of entries in one answer message.
  private static let entriesPerAnswer = 64
  /// Upper bound on the encoding overhead per entry in an answer, including its share of the message's own fields.
  private static let entryOverhead = 128

  func perform(_ effect: NodeEffect) {
    switch effect {
    case .send(let link, let message, let priority):
      send(message, priority: priority, over: link)
    case .verify(let entry):
      verifications += 1
      let result = network.pool.result(of: entry, isLater: isLater)
      if keepsHistory, case .failure(let fault) = result { faults.append(fault) }
      later(network.conditions.verification, .verified(entry, result))
    case .verifyProof(let proof, let peer):
      let verdict = network.pool.verdict(on: proof, isLater: isLater)
      later(network.conditions.verification, .proofVerified(proof, from: peer, verdict: verdict))
    case .collect(let found):
      let entries = found.stored.flatMap { range in
        (range.from...range.through).compactMap { store.entry(of: range.author, at: $0) }
      }
      guard let proof = found.proof(with: entries), network.pool.verdict(on: proof, isLater: isLater) == .valid else {
        return
      }
      later(network.conditions.commit, .proofFound(proof))
    case .persist(let entry, _): persist(entry)
    case .commit: commit()
    case .persistProof(let proof):
      network.tell("\(index) keeps a proof against \(proof.author.short(6)): \(proof.kind.name) at \(proof.sequence)")
      store.keep(proof)
      commit()
    case .prune(let author, let first):
      store.prune(author, below: first)
      commit()
    case .changeHistory(let change):
      store.keep(change)
      hold()
    case .queryHistory(let query):
      commit()
      queries.append(query)
      answerQueries()
    case .verifyReceipts(let receipts, let link):
      let trades = receipts.compactMap { Trade(verifying: $0, network: coreGenesis.networkID) }
      later(
        network.conditions.verification,
        .receiptsVerified(trades.count == receipts.count ? trades : nil, connection: link))
    case .serve(let link, let request, let ranges):
      commit()
      let service = Service(link: link, request: request, ranges: ranges[...], next: ranges.first?.from ?? 0)
      // As on a real disk, what was held is written before it is read.
      let isBehindWrites = network.conditions.holdsWrites && !store.isIdle && !isStoreFailing
      if isBehindWrites { waitingServices.append(service) } else { schedule(service, after: network.conditions.commit) }
    case .dial(let address): network.dial(address, from: self)
    case .disconnect(let link, let cause):
      if keepsHistory { disconnects.append(cause) }
      if let peer = network.peer(of: index, over: link) {
        network.tell("\(index) disconnects \(peer.index): \(cause)")
        network.observer?.disconnects(cause, from: peer, at: self)
      }
      network.close(link, from: index)
    case .verifyBulletin(let bytes, let link):
      later(
        network.conditions.verification, .bulletinVerified(network.pool.result(ofBulletin: bytes), connection: link))
    case .keepBulletin(let bulletin): store.bulletins[bulletin.name] = bulletin.bytes
    case .dropBulletin(let bulletin): store.bulletins[bulletin.name] = nil
    case .callRoll(let nodes): post(.rollCalled(Dictionary(uniqueKeysWithValues: nodes.map { ($0, presence(of: $0)) })))
    case .profileRefused(let reason): preconditionFailure("a simulated node has an invalid profile: \(reason)")
    case .restChanged(let state):
      network.tell("\(index) is \(state.rawValue)")
      commit()
    case .places, .greeted, .heard: break
    case .lieApart(let bid, let isApart): store.keep(bid, isApart: isApart)
    case .reply(let id, let result):
      answered(id)
      if keepsHistory { replies[id] = result }
    case .rotated(let id, let result):
      answered(id)
      if keepsHistory { rotations[id] = result }
    }
  }

  func send(_ message: [UInt8], priority: SendPriority, over link: ConnectionID) {
    precondition(message.count <= GossipParameters.maximumMessageBytes, "a message that no connection carries")
    if keepsSent { sent.append(message) }
    network.observer?.sends(message, from: self, over: link)
    network.send(message, priority: priority, over: link, from: index)
  }

  /// Posts an event after a random delay, or immediately when the range is zero.
  private func later(_ range: ClosedRange<Int64>, _ event: NodeEvent) {
    guard range != 0...0 else { return post(event) }
    schedule(.post, afterMicroseconds: network.span(range), payload: network.posts.put(event))
  }

  // MARK: The disk

  private func persist(_ entry: SignedEntry) {
    network.note(.persist, index, entry.id.word0)
    network.tell("\(index) keeps \(entry.author.short(6)):\(entry.sequence)")
    let number = network.pool.number(of: entry)
    if keepsHistory, entry.author == nodeID { written.append(entry) }
    network.observer?.persists(entry, number: number, at: self)
    store.keep(entry)
    hold()
  }

  private func hold() {
    guard network.conditions.holdsWrites else { return commit() }
    guard store.beginHold() else { return }
    network.schedule(after: NodeEffect.holdMilliseconds) { [weak self, life] in
      if self?.life == life { self?.commit() }
    }
  }

  private func commit() {
    store.endHold()
    beginCommit()
  }

  private func beginCommit() {
    guard store.beginCommit() else { return }
    guard network.conditions.commit != 0...0 || isStoreFailing else { return endCommit() }
    schedule(.commit, afterMicroseconds: network.span(network.conditions.commit))
  }

  func endCommit() {
    guard !isStoreFailing else {
      if !hasReportedFailure { post(.storeFailed("no space left")) }
      hasReportedFailure = true
      return schedule(.commit, afterMicroseconds: 500_000)
    }
    if hasReportedFailure { post(.storeRecovered) }
    hasReportedFailure = false
    // A question waits for all that was handed over before it, and a busy disk may never be idle.
    let isAwaited = !queries.isEmpty || !waitingServices.isEmpty
    let written = isAwaited ? store.commitAll(own: nodeID) : store.endCommit(own: nodeID)
    answerQueries()
    for service in exchange(&waitingServices, with: []) { serve(service) }
    for sequence in written { durable(sequence) }
    beginCommit()
  }

  private func answerQueries() {
    while store.isIdle, !queries.isEmpty {
      switch queries.removeFirst() {
      case .lookUp(let authors): post(.lookedUp(authors.map { ($0, store.history.location(of: $0)) }))
      case .load(let author): post(.loaded(store.load(author, now: time)))
      case .serveReceipts(let request, let peer, let link):
        let receipts = store.history.receipts(for: request, of: peer, now: time)
        send(ReceiptRequest.page(of: receipts), priority: .bulk, over: link)
      }
    }
  }

  private func durable(_ sequence: UInt64) {
    network.observer?.isDurable(sequence, at: self)
    post(.durable(sequence: sequence))
  }

  // MARK: History for others

  private func schedule(_ service: Service, after range: ClosedRange<Int64>) {
    guard range != 0...0 else { return serve(service) }
    schedule(.serve, afterMicroseconds: network.span(range), payload: network.services.put(service))
  }

  /// Sends the next part of an answer from the committed entries, as much as fits into one message.
  func serve(_ service: Service) {
    var rest = service
    var entries: [SignedEntry] = []
    var byteCount = 0
    while let range = rest.ranges.first, entries.count < Self.entriesPerAnswer {
      if rest.next <= range.through, let entry = store.committed(range.author, at: rest.next) {
        byteCount += entry.bytes.count + Self.entryOverhead
        if byteCount > GossipParameters.maximumMessageBytes, !entries.isEmpty { break }
        entries.append(entry)
        rest.next += 1
      } else {
        rest.ranges.removeFirst()
        rest.next = rest.ranges.first?.from ?? 0
      }
    }
    let answer = OutgoingMessage.fetchAnswer(
      id: rest.request, entries: entries.map { ($0.bytes, $0.signature.bytes) }, done: rest.ranges.isEmpty)
    send(answer, priority: .bulk, over: rest.link)
    if !rest.ranges.isEmpty { schedule(rest, after: network.conditions.serving) }
  }

  /// Only whole nodes answer calls.
  private func presence(of other: NodeID) -> Presence {
    let copies = network.nodes.filter { $0.nodeID == other }
    guard !copies.isEmpty else { return .unreachable }
    return copies.contains { $0.isListening && network.reach.connects(index, $0.index) } ? .present : .absent
  }
}

extension VirtualNetwork {
  /// The participant at the other end of a connection.
  func peer(of participant: Int, over link: ConnectionID) -> (any Participant)? {
    let index = Int(link.rawValue) - 1
    guard links.indices.contains(index) else { return nil }
    let (caller, callee) = (Int(links[index].caller), Int(links[index].callee))
    return participants[caller == participant ? callee : caller]
  }
}
