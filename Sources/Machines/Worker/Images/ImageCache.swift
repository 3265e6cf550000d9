/// The images that were fetched for renters. The worker removes no others.
struct ImageCache: Codable, Equatable {
  struct Entry: Codable, Equatable {
    var name: String
    /// Nil until a download without a password has succeeded, which proves that the image is public.
    var bytes: Int64?
  }

  /// The least recently used first.
  private(set) var images: [Entry] = []

  init() {}

  init(from decoder: any Decoder) throws {
    // The first format was a list of names.
    if let names = try? decoder.singleValueContainer().decode([String].self) {
      images = names.map { Entry(name: $0) }
    } else {
      images = try decoder.container(keyedBy: CodingKeys.self).decode([Entry].self, forKey: .images)
    }
  }

  subscript(name: String) -> Entry? { images.first { $0.name == name } }

  /// Adds an image, or makes it the most recently used.
  mutating func use(_ name: String, bytes: Int64? = nil) {
    let entry = Entry(name: name, bytes: bytes ?? self[name]?.bytes)
    remove(name)
    images.append(entry)
  }

  mutating func remove(_ name: String) { images.removeAll { $0.name == name } }

  /// The images to remove so that those which are not wanted take at most `limit` bytes, the least recently used first.
  func surplus(limit: Int64, wanted: Set<String>) -> [String] {
    let unwanted = images.filter { !wanted.contains($0.name) }
    var total = unwanted.compactMap(\.bytes).reduce(0, +)
    return unwanted.compactMap { entry in
      guard let bytes = entry.bytes else { return entry.name }
      guard total > limit else { return nil }
      total -= bytes
      return entry.name
    }
  }
}
