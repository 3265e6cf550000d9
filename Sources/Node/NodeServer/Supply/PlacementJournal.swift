import Glibc
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// Which machine of a cluster each offer sells and each moved lease has, in `placements.json`.
struct PlacementJournal: Sendable {
  /// Machines' names by ids in hexadecimal.
  private struct File: Codable {
    var offers: [String: String]
    var movedLeases: [String: String]
  }

  let path: String

  init(_ directory: DataDirectory) { path = directory.resolve("placements.json") }

  /// What the file says; empty if there is none.
  func load() throws -> Placements {
    guard access(path, F_OK) == 0 else { return Placements() }
    let file: File = try NodeJSON.decode(from: InputFile.read(path, limit: 256 << 20))
    return Placements(offers: Self.parsed(file.offers), movedLeases: Self.parsed(file.movedLeases))
  }

  func save(_ placements: Placements) throws {
    let file = File(offers: Self.texts(placements.offers), movedLeases: Self.texts(placements.movedLeases))
    try PrivateFile.write(NodeJSON.text(file), to: path)
  }

  private static func parsed<Tag>(_ texts: [String: String]) -> [Identifier<Tag>: MachineName] {
    Dictionary(texts.compactMap { id, name in Identifier<Tag>(hex: id).map { ($0, MachineName(name)) } }) { $1 }
  }

  private static func texts<Tag>(_ names: [Identifier<Tag>: MachineName]) -> [String: String] {
    Dictionary(uniqueKeysWithValues: names.map { ($0.hex, $1.description) })
  }
}
