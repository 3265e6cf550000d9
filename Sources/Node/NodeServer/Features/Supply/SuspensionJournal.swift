import Files
import Market
import NodeCore
import NodeCrypto
import NodeFiles

/// The suspended offers, in `suspended.json`. The feed only says that they were cancelled, not that they come back.
struct SuspensionJournal: Sendable {
  private struct File: Codable {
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

  private let file: StateFile<File>

  init(_ directory: DataDirectory) {
    let advice = "Remove it, start the node, and place the suspended offers again"
    file = StateFile(directory.resolve("suspended.json"), version: 1, onDamage: .refuse(advice: advice))
  }

  /// What the file says; empty if there is none.
  func load() throws -> [SuspendedOffer] { try file.load(parsing: Self.parse) ?? [] }

  func save(_ offers: [SuspendedOffer]) throws { try file.save(File(offers: offers.map(Self.entry))) }

  private static func entry(_ offer: SuspendedOffer) -> Entry {
    let replacements = offer.replacements.map {
      Replacement(id: $0.id.hex, gpus: $0.gpus, startSlot: $0.window.start.index, endSlot: $0.window.end.index)
    }
    return Entry(withdrawn: offer.withdrawn.map(\.hex), replacements: replacements)
  }

  private static func parse(_ stored: File) -> [SuspendedOffer]? {
    let offers = stored.offers.compactMap(offer)
    return offers.count == stored.offers.count ? offers : nil
  }

  private static func offer(_ entry: Entry) -> SuspendedOffer? {
    let withdrawn = entry.withdrawn.compactMap { OrderID(hex: $0) }
    guard let original = withdrawn.first, withdrawn.count == entry.withdrawn.count else { return nil }
    var offer = SuspendedOffer(original: original)
    for id in withdrawn { offer.withdraw(id) }
    for stored in entry.replacements {
      let hasHours = stored.gpus > 0 && 0 <= stored.startSlot && stored.startSlot < stored.endSlot
      guard hasHours, let id = OrderID(hex: stored.id) else { return nil }
      let window = SlotRange(start: Slot(stored.startSlot), end: Slot(stored.endSlot))
      offer.replacements.append(SuspendedOffer.Replacement(id: id, gpus: stored.gpus, window: window))
    }
    return offer
  }
}
