import Glibc
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// The suspended offers, in `suspended.json`. The feed only says that they were cancelled, not that they come back.
struct SuspensionJournal: Sendable {
  private struct File: Codable {
    var version = SuspensionJournal.version
    var offers: [Entry]
  }

  private struct Entry: Codable {
    var withdrawn: [String]
    var replacements: [Replacement]
  }

  private struct Replacement: Codable {
    var id: String
    var gpus: Int32
    var startSlot: Int64
    var endSlot: Int64
  }

  private struct FormatError: Error, CustomStringConvertible {
    let description: String
  }

  private static let version = 1

  private let path: String
  private(set) var offers: [SuspendedOffer] = []

  /// Reads the journal of a data directory. It is empty if there is no file.
  init(_ directory: DataDirectory) throws {
    path = directory.resolve("suspended.json")
    guard access(path, F_OK) == 0 else { return }
    do {
      let file: File = try NodeJSON.decode(from: InputFile.read(path, limit: 64 << 20))
      guard file.version == Self.version else {
        throw FormatError(description: "it has version \(file.version), and this node reads \(Self.version)")
      }
      offers = try file.offers.map(Self.offer)
    } catch {
      throw ConfigurationError.unreadable(
        "\(path) cannot be read: \(error). Remove it, start the node, and place the suspended offers again")
    }
  }

  /// Replaces the offers. If the file cannot be written, the journal stays as it was.
  mutating func save(_ new: [SuspendedOffer]) throws {
    try PrivateFile.write(NodeJSON.text(File(offers: new.map(Self.entry))), to: path)
    offers = new
  }

  private static func entry(_ offer: SuspendedOffer) -> Entry {
    let replacements = offer.replacements.map {
      Replacement(id: $0.id.hex, gpus: $0.gpus, startSlot: $0.window.start.index, endSlot: $0.window.end.index)
    }
    return Entry(withdrawn: offer.withdrawn.map(\.hex), replacements: replacements)
  }

  private static func offer(_ entry: Entry) throws -> SuspendedOffer {
    var offer = SuspendedOffer(original: try orderID(entry.withdrawn.first ?? ""))
    for id in entry.withdrawn { offer.withdraw(try orderID(id)) }
    offer.replacements = try entry.replacements.map { stored in
      guard stored.gpus > 0, 0 <= stored.startSlot, stored.startSlot < stored.endSlot else {
        throw FormatError(description: "offer \(stored.id.excerpt) is empty")
      }
      let window = SlotRange(start: Slot(stored.startSlot), end: Slot(stored.endSlot))
      return SuspendedOffer.Replacement(id: try orderID(stored.id), gpus: stored.gpus, window: window)
    }
    return offer
  }

  private static func orderID(_ text: String) throws -> OrderID {
    guard let id = OrderID(hex: text) else { throw FormatError(description: "\"\(text.excerpt)\" is not an order id") }
    return id
  }
}
