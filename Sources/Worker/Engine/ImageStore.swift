import Foundation
import NodeAPI
import Programs
import Synchronization

/// The images of leases: fetched when they are wanted, and removed when no lease has them.
final class ImageStore: Sendable {
  private let engine: any ContainerEngine
  /// The images that the provider has named, which stay.
  private let own: [String]
  /// The list of those that were fetched for renters.
  private let path: String
  /// How many leases are about to use an image.
  private let wanted = Mutex<[String: Int]>([:])

  init(_ engine: any ContainerEngine, own: [String], list path: String) {
    self.engine = engine
    self.own = own
    self.path = path
  }

  /// Lets an image be on this machine until `use` has given it to a container. Of a renter's image the registry is asked each time, so that no renter gets what the
  /// provider alone may see.
  ///
  /// - Parameter isKnown: whether the lease has had the image before.
  func fetch<Result>(
    _ image: String, isKnown: Bool, _ cancellation: Program.Cancellation, _ use: () throws -> Result
  ) throws -> Result {
    wanted.withLock { $0[image, default: 0] += 1 }
    defer { wanted.withLock { $0[image, default: 1] -= 1 } }
    let isOwn = own.contains(image)
    guard isOwn || Self.isPublic(image) else { throw StorageError("its registry is not public") }
    let isHere = engine.hasImage(image)
    if !isHere, !isOwn { try wanted.withLock { _ in try change { $0.insert(image) } } }
    if !isHere || !isOwn && !isKnown { try engine.pull(image, cancellation) }
    return try use()
  }

  /// Removes what was fetched for renters and is not used any more.
  func removeUnused() throws {
    try wanted.withLock { wanted in
      wanted = wanted.filter { $0.value > 0 }
      try change { fetched in
        for image in fetched where wanted[image] == nil {
          // The engine refuses to remove an image that a container has.
          if own.contains(image) || !engine.hasImage(image) || engine.removeImage(image) { fetched.remove(image) }
        }
      }
      try engine.removeUnusedFiles()
    }
  }

  private func change(_ change: (inout Set<String>) -> Void) throws {
    let former =
      FileManager.default.contents(atPath: path).flatMap { try? NodeJSON.decode([String].self, from: $0) } ?? []
    var images = Set(former)
    change(&images)
    if images != Set(former) {
      try NodeJSON.encode(images.sorted()).write(to: URL(fileURLWithPath: path), options: .atomic)
    }
  }

  /// Whether an image's registry has a name of the internet, and is neither this machine nor its neighbour.
  static func isPublic(_ image: String) -> Bool {
    let words = image.split(separator: "/", omittingEmptySubsequences: false)
    guard words.count > 1, let registry = words.first,
      registry == "localhost" || registry.contains(where: { ".:".contains($0) })
    else { return true }
    let labels = registry.prefix { $0 != ":" }.split(separator: ".")
    guard labels.count > 1, let last = labels.last?.lowercased() else { return false }
    return !["local", "localdomain", "internal", "lan", "home", "arpa"].contains(last)
      && last.contains(where: \.isLetter)
  }
}
