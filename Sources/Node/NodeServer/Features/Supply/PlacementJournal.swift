import Files
import Logging
import Market
import NodeCore
import NodeCrypto
import NodeFiles

/// Which machine of a cluster each offer sells and each moved lease has, in `placements.json`.
struct PlacementJournal: Sendable {
  /// Machines' names by ids in hexadecimal.
  private struct File: Codable {
    var offers: [String: String]
    var movedLeases: [String: String]
  }

  private let file: StateFile<File>

  init(_ directory: DataDirectory, logger: Logger) {
    file = StateFile(
      directory.resolve("placements.json"), version: 1,
      onDamage: .setAside("cannot tell which machine each offer sells; replacing the offers", logger: logger))
  }

  /// What the file says; empty if there is none.
  func load() throws -> Placements {
    guard let stored = try file.load() else { return Placements() }
    return Placements(offers: Self.parsed(stored.offers), movedLeases: Self.parsed(stored.movedLeases))
  }

  func save(_ placements: Placements) throws {
    try file.save(File(offers: Self.texts(placements.offers), movedLeases: Self.texts(placements.movedLeases)))
  }

  private static func parsed<Tag>(_ texts: [String: String]) -> [Identifier<Tag>: MachineName] {
    Dictionary(hexKeyed: texts.mapValues { MachineName($0) })
  }

  private static func texts<Tag>(_ names: [Identifier<Tag>: MachineName]) -> [String: String] {
    names.mapValues(\.description).hexKeyed()
  }
}
