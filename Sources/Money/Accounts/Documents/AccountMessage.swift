import Channels
import Lightning
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// A part of an account, as it is sent to the other node and as it is stored.
public struct AccountMessage: Sendable {
  /// Whether the receiver has to answer.
  var asks = false
  /// Whether the sender keeps this account, and the receiver is to keep it too.
  var isOpen = false
  /// Each node's conditions, by their author.
  var conditions: [NodeID: Signed<Conditions>] = [:]
  /// Entries that the receiver may not have, by their keys.
  private(set) var entries: [Digest: AccountEntry] = [:]
  /// The hashes of the groups of all the sender's entries.
  var groups: Set<Digest> = []
  /// This and the next are not part of the record.
  var sponsorship = Sponsorship()
  var lightning = LightningMessage()
  /// Of a received message: what is wrong with each entry that was left out.
  private(set) var unreadableEntries: [DocumentError] = []

  init(entries: [AccountEntry] = []) {
    for entry in entries { add(entry) }
  }

  /// A message with nothing but vouchers, as a statement carries them.
  public init(vouchers: [Signed<Voucher>]) { self.init(entries: vouchers.map(AccountEntry.voucher)) }

  /// The vouchers among its entries, by ascending keys.
  public var vouchers: [Signed<Voucher>] { sortedEntries.compactMap(\.voucher) }

  mutating func add(_ entry: AccountEntry) { entries[entry.key] = entry }

  /// The entries by ascending keys.
  var sortedEntries: [AccountEntry] { entries.sorted { $0.key < $1.key }.map(\.value) }
}

extension AccountMessage: WireCoded {
  /// The generated message.
  public var wire: WireAccount {
    var wire = WireAccount()
    wire.asks = asks
    wire.isOpen = isOpen
    wire.conditions = conditions.sorted { $0.key < $1.key }.map(\.value.wire)
    for entry in sortedEntries { entry.append(to: &wire) }
    wire.groups = groups.sorted().map { .init($0.bytes) }
    if sponsorship != Sponsorship() { wire.sponsorship = sponsorship.wire }
    if lightning != LightningMessage() { wire.lightning = lightning.wire }
    return wire
  }

  /// Reads a message. Its signatures are not verified.
  public init(wire: WireAccount) throws(DocumentError) {
    asks = wire.asks
    isOpen = wire.isOpen
    for part in wire.conditions {
      let signed = try Signed<Conditions>(wire: part)
      conditions[signed.signer] = signed
    }
    for part in wire.payments { add(.payment(try SignedPayment(wire: part))) }
    for part in wire.entries { add(try AccountEntry(wire: part)) }
    for hash in wire.groups { groups.insert(try Field.identifier(hash, "groups")) }
    sponsorship = try Sponsorship(wire: wire.sponsorship)
    lightning = try LightningMessage(wire: wire.lightning)
    guard groups.count <= 256, self.wire == wire else {
      throw .field("a list", value: "out of order or too long", allowed: "ascending, each element once")
    }
  }

  /// Reads a message from the other node, without the entries that cannot be read.
  static func received(_ bytes: [UInt8]) throws(DocumentError) -> AccountMessage {
    do {
      return try AccountMessage(decoding: bytes)
    } catch {
      guard bytes.count <= maximumBytes else { throw error }
    }
    var errors: [DocumentError] = []
    func readable<Part, Entry>(_ parts: [Part], by read: (Part) throws(DocumentError) -> Entry) -> [Part] {
      var kept: [Part] = []
      for part in parts {
        do {
          _ = try read(part)
          kept.append(part)
        } catch {
          errors.append(error)
        }
      }
      return kept
    }
    var wire = try WireAccount(canonical: bytes)
    wire.payments = readable(wire.payments, by: SignedPayment.init(wire:))
    wire.entries = readable(wire.entries, by: AccountEntry.init(wire:))
    var message = try AccountMessage(wire: wire)
    message.unreadableEntries = errors
    return message
  }
}
