import Foundation
import Lightning
import Market
import NodeCrypto
import Records
import WalletKeys

/// What a node and a wallet say to each other through one connection to a relay. It does no I/O.
///
/// The relay is not trusted. It can drop, repeat and delay messages, but only what the wallet has signed is read.
package struct WalletSession: Sendable {
  /// What a message from the relay means.
  package enum Reception: Equatable, Sendable {
    /// Requests can be sent from now on.
    case ready
    /// The request with this id has its answer.
    case answer(id: String, WalletAnswer)
    /// The relay will pass on no more answers.
    case closed(reason: String)
    case nothing
  }

  /// The longest message from a relay, in bytes.
  package static let maximumBytes = 1 << 18
  /// How long a request that moves no money stays valid. It allows for a wallet whose clock is ahead.
  private static let requestMilliseconds: TimeSpan = 300_000
  private static let answersSubscription = "answers"
  private static let infoSubscription = "info"
  private static let nip44Name = "nip44_v2"
  private static let ivSeparator = "?iv="

  private let connection: WalletConnection
  private var usesNIP44 = false
  private var requests: [String: WalletRequest] = [:]

  package init(_ connection: WalletConnection) { self.connection = connection }

  /// What to send first. Relays do not keep answers, so the subscription has to come before any request.
  package var subscriptions: [String] {
    let wallet = #""authors":["\#(connection.wallet.hex)"]"#
    let answers = ##""kinds":[\##(NostrEvent.Kind.response.rawValue)],"#p":["\##(connection.key.publicKey.hex)"]"##
    return [
      #"["REQ","\#(Self.answersSubscription)",{\#(wallet),\#(answers)}]"#,
      #"["REQ","\#(Self.infoSubscription)",{\#(wallet),"kinds":[\#(NostrEvent.Kind.info.rawValue)],"limit":1}]"#,
    ]
  }

  /// The message for a request, and the id by which its answer is reported.
  ///
  /// - Parameter nonce: ``NIP44Cipher/nonceByteCount`` random bytes.
  package mutating func begin(_ request: WalletRequest, nonce: [UInt8], now: Timestamp) -> (id: String, text: String) {
    // Without an expiry, a wallet that wakes from sleep would make a payment that the node has given up.
    let expiry = if case .pay(_, let deadline) = request { deadline } else { now + Self.requestMilliseconds }
    var tags = [["p", connection.wallet.hex], ["expiration", "\(expiry.seconds)"]]
    if usesNIP44 { tags.append(["encryption", Self.nip44Name]) }
    let content = encrypt(Array(json(RequestBody(request)).utf8), nonce: nonce)
    let event = NostrEvent(.request, tags: tags, content: content, by: connection.key, seconds: now.seconds)
    requests[event.id] = request
    return (event.id, #"["EVENT",\#(json(event))]"#)
  }

  /// Stops waiting for the answer to a request.
  package mutating func forget(_ id: String) { requests[id] = nil }

  package mutating func receive(_ bytes: [UInt8]) -> Reception {
    guard bytes.count <= Self.maximumBytes,
      let message = try? JSONDecoder().decode(RelayMessage.self, from: Data(bytes))
    else { return .nothing }
    switch message {
    case .event(let event): return receive(event)
    case .endOfStoredEvents(Self.infoSubscription), .closed(Self.infoSubscription, _): return .ready
    case .closed(_, let reason): return .closed(reason: reason.asReason)
    case .rejected(let id, let reason):
      guard requests.removeValue(forKey: id) != nil else { return .nothing }
      return .answer(id: id, .unanswered("the relay has rejected the request (\(reason.asReason))"))
    case .endOfStoredEvents, .other: return .nothing
    }
  }

  private mutating func receive(_ event: NostrEvent) -> Reception {
    guard event.isSigned(by: connection.wallet) else { return .nothing }
    if event.kind == NostrEvent.Kind.info.rawValue {
      usesNIP44 = event.value(ofTag: "encryption")?.contains(Self.nip44Name) == true
    }
    guard event.kind == NostrEvent.Kind.response.rawValue, let id = event.value(ofTag: "e"),
      let request = requests.removeValue(forKey: id)
    else { return .nothing }
    guard let body = decrypt(event.content) else { return .answer(id: id, .failed("its answer cannot be decrypted")) }
    return .answer(id: id, WalletAnswer(to: request, json: body))
  }

  private func encrypt(_ message: [UInt8], nonce: [UInt8]) -> String {
    guard !usesNIP44 else { return Data(connection.nip44.encrypt(message, nonce: nonce)).base64EncodedString() }
    let iv = Array(nonce.prefix(NIP04Cipher.blockByteCount))
    let parts = [connection.nip04.encrypt(message, iv: iv), iv]
    return parts.map { Data($0).base64EncodedString() }.joined(separator: Self.ivSeparator)
  }

  private func decrypt(_ content: String) -> [UInt8]? {
    let parts = content.components(separatedBy: Self.ivSeparator).map { Data(base64Encoded: $0).map(Array.init) }
    guard let payload = parts[0] else { return nil }
    guard parts.count > 1 else { return connection.nip44.decrypt(payload) }
    return parts[1].flatMap { connection.nip04.decrypt(payload, iv: $0) }
  }
}

extension String {
  /// The beginning of another program's message, made safe to print.
  var asReason: String { Field.ascii(self, maximumBytes: 160) }
}
