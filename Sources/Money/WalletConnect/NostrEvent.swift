import Foundation
import NodeCrypto
import WalletKeys

/// A signed message on Nostr (NIP-01).
struct NostrEvent: Codable, Sendable {
  /// The kinds of NIP-47.
  enum Kind: Int {
    case info = 13_194
    case request = 23_194
    case response = 23_195
  }

  private enum CodingKeys: String, CodingKey {
    case id, kind, tags, content
    case author = "pubkey"
    case createdAt = "created_at"
    case signature = "sig"
  }

  private(set) var id = ""
  let author: String
  let createdAt: Int64
  let kind: Int
  let tags: [[String]]
  let content: String
  private(set) var signature = ""

  init(_ kind: Kind, tags: [[String]], content: String, by key: NostrKey, seconds: Int64) {
    author = key.publicKey.hex
    createdAt = seconds
    self.kind = kind.rawValue
    self.tags = tags
    self.content = content
    let digest = digest
    id = Hex.encode(digest)
    signature = Hex.encode(key.sign(digest: digest))
  }

  func isSigned(by key: NostrPublicKey) -> Bool {
    guard author == key.hex, let signature = Hex.decode(signature) else { return false }
    let digest = digest
    return id == Hex.encode(digest) && NostrKey.isValid(signature, of: digest, by: key)
  }

  func value(ofTag name: String) -> String? { tags.first { $0.count > 1 && $0[0] == name }?[1] }

  private var digest: [UInt8] {
    let fields = ["0", json(author), "\(createdAt)", "\(kind)", json(tags), json(content)]
    return SHA256.hash(Array("[\(fields.joined(separator: ","))]".utf8))
  }
}

/// A value as JSON without spaces, and with no more escapes than NIP-01 has.
func json(_ value: some Encodable) -> String {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.withoutEscapingSlashes, .sortedKeys]
  guard let data = try? encoder.encode(value) else { preconditionFailure("texts and integers are valid JSON") }
  return String(decoding: data, as: UTF8.self)
}

/// What a relay sends to a client (NIP-01).
enum RelayMessage: Decodable {
  case event(NostrEvent)
  /// A subscription has had the events that the relay has stored.
  case endOfStoredEvents(subscription: String)
  case closed(subscription: String, reason: String)
  case rejected(event: String, reason: String)
  case other

  init(from decoder: any Decoder) throws {
    var fields = try decoder.unkeyedContainer()
    let name = try fields.decode(String.self)
    let subject = try fields.decode(String.self)
    switch name {
    case "EVENT": self = .event(try fields.decode(NostrEvent.self))
    case "EOSE": self = .endOfStoredEvents(subscription: subject)
    case "CLOSED": self = .closed(subscription: subject, reason: try fields.decodeIfPresent(String.self) ?? "")
    case "OK":
      let isAccepted = try fields.decode(Bool.self)
      self = isAccepted ? .other : .rejected(event: subject, reason: try fields.decodeIfPresent(String.self) ?? "")
    default: self = .other
    }
  }
}
