import Market
import NodeCrypto
import Wire

/// The proofs of fraud against the authors whose feeds are in memory, and their exchange with each peer.
struct FraudProofs: Sendable {
  private typealias Limits = GossipParameters.Proofs

  private var byAuthor: [NodeID: FraudProof] = [:]
  private var exchanges: [ConnectionID: ProofExchange] = [:]

  subscript(author: NodeID) -> FraudProof? { byAuthor[author] }

  /// Ascending by author.
  var sorted: [FraudProof] { byAuthor.keys.sorted().compactMap { byAuthor[$0] } }

  mutating func connected(_ connection: ConnectionID) { exchanges[connection] = ProofExchange() }

  mutating func disconnected(_ connection: ConnectionID) { exchanges[connection] = nil }

  /// Keeps a proof from the store.
  mutating func restore(_ proof: FraudProof) { byAuthor[proof.author] = proof }

  /// Keeps a new proof, of which no peer has been told.
  mutating func add(_ proof: FraudProof) {
    byAuthor[proof.author] = proof
    forgetExchanges(about: proof.author)
  }

  mutating func remove(_ author: NodeID) {
    if byAuthor.removeValue(forKey: author) != nil { forgetExchanges(about: author) }
  }

  private mutating func forgetExchanges(about author: NodeID) {
    for index in exchanges.values.indices {
      exchanges.values[index].told.remove(author)
      exchanges.values[index].announced.remove(author)
    }
  }

  // MARK: Telling

  /// Tells a new peer of which authors this node has proofs of fraud.
  mutating func announceAll(to connection: ConnectionID, into effects: inout [GossipEffect]) {
    let known = sorted
    for start in stride(from: 0, to: known.count, by: Limits.maximumAuthors) {
      announce(known[start..<min(start + Limits.maximumAuthors, known.count)], to: connection, into: &effects)
    }
  }

  private mutating func announce(
    _ proofs: ArraySlice<FraudProof>, to connection: ConnectionID, into effects: inout [GossipEffect]
  ) {
    for proof in proofs { exchanges[connection]?.announced.insert(proof.author) }
    var notice = WireFraudNotice()
    notice.authors = .init(proofs.flatMap(\.author.bytes))
    notice.sequences = proofs.map(\.sequence)
    effects.send(.fraudNotice(notice), to: connection, priority: .answer)
  }

  /// Sends the proof to a peer that sent an entry of a frozen feed, and so does not have it.
  mutating func tellOfFreeze(_ author: NodeID, to connection: ConnectionID, into effects: inout [GossipEffect]) {
    guard let proof = byAuthor[author], let exchange = exchanges[connection],
      !exchange.told.contains(author), !exchange.announced.contains(author)
    else { return }
    tell(proof, to: connection, into: &effects)
  }

  /// Sends a proof that fits one message; announces a longer one.
  mutating func tell(_ proof: FraudProof, to connection: ConnectionID, into effects: inout [GossipEffect]) {
    let bytes = proof.encoded()
    if bytes.count <= Limits.chunkBytes {
      sendProof(bytes, of: proof.author, to: connection, into: &effects)
    } else {
      announce([proof], to: connection, into: &effects)
    }
  }

  private mutating func sendProof(
    _ bytes: [UInt8], of author: NodeID, to connection: ConnectionID, into effects: inout [GossipEffect]
  ) {
    exchanges[connection]?.told.insert(author)
    let count = (bytes.count + Limits.chunkBytes - 1) / Limits.chunkBytes
    for index in 0..<count {
      var part = WireFraudProofPart()
      part.index = UInt32(index)
      part.count = UInt32(count)
      part.chunk = .init(bytes[(index * Limits.chunkBytes)...].prefix(Limits.chunkBytes))
      effects.send(.fraudProofPart(part), to: connection, priority: .answer)
    }
  }

  /// Each proof is sent once over a connection, however often it is asked for.
  mutating func answer(
    _ request: WireFraudRequest, on connection: ConnectionID, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) {
    guard let authors = Self.nodes(in: Array(request.authors)) else {
      throw Misbehaviour("an invalid request for proofs")
    }
    for author in authors.prefix(Limits.maximumAsked) {
      guard let proof = byAuthor[author], exchanges[connection]?.told.contains(author) == false else { continue }
      sendProof(proof.encoded(), of: author, to: connection, into: &effects)
    }
  }

  // MARK: Hearing

  /// The authors that a notice names, and the sequences from which their feeds are frozen.
  static func positions(in notice: WireFraudNotice) throws(Misbehaviour) -> Zip2Sequence<[NodeID], [UInt64]> {
    guard let authors = nodes(in: Array(notice.authors)), authors.count == notice.sequences.count,
      notice.sequences.allSatisfy({ $0 > 0 && $0 <= SignedEntry.maximumSequence })
    else {
      throw Misbehaviour("an invalid notice of frauds")
    }
    return zip(authors, notice.sequences)
  }

  mutating func want(_ author: NodeID, from sequence: UInt64, on connection: ConnectionID) {
    exchanges[connection]?.want(author, from: sequence)
  }

  mutating func ask(on connection: ConnectionID, feeds: Feeds, into effects: inout [GossipEffect]) {
    let next = exchanges[connection]?.ask(unless: { feeds.isFrozen($0, at: $1) }) ?? []
    guard !next.isEmpty else { return }
    var request = WireFraudRequest()
    request.authors = .init(next.flatMap(\.bytes))
    effects.send(.fraudRequest(request), to: connection, priority: .answer)
  }

  /// Takes a piece of a proof, and returns the proof, not yet verified, when it is complete. After one of a kind that
  /// only a later version knows, the peer is asked for the next.
  mutating func assemble(
    _ part: WireFraudProofPart, on connection: ConnectionID, feeds: Feeds, into effects: inout [GossipEffect]
  ) throws(Misbehaviour) -> FraudProof? {
    let maximumCount = (FraudProof.maximumBytes + Limits.chunkBytes - 1) / Limits.chunkBytes
    guard part.index < part.count, part.count <= maximumCount, !part.chunk.isEmpty,
      part.chunk.count <= Limits.chunkBytes
    else {
      throw Misbehaviour("an invalid piece of a proof of fraud")
    }
    guard let bytes = exchanges[connection]?.take(part.index, of: part.count, part.chunk) else { return nil }
    do throws(FraudProofError) {
      let proof = try FraudProof(decoding: bytes, maximumEntryBytes: feeds.limits.entryBytes)
      exchanges[connection]?.received(proof.author)
      return proof
    } catch {
      guard case .kind(let kind, let author?) = error, kind > 0 else {
        throw Misbehaviour(error.description)
      }
      exchanges[connection]?.received(author)
      ask(on: connection, feeds: feeds, into: &effects)
      return nil
    }
  }

  /// The node ids in `bytes`; nil when there are none, too many, or bytes are left over.
  private static func nodes(in bytes: [UInt8]) -> [NodeID]? {
    guard !bytes.isEmpty, bytes.count % 32 == 0, bytes.count <= 32 * Limits.maximumAuthors else { return nil }
    return stride(from: 0, to: bytes.count, by: 32).compactMap { NodeID(bytes: bytes[$0..<$0 + 32]) }
  }
}
