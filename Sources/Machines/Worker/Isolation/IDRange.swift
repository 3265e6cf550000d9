import Foundation

/// The user and group ids that a lease's user namespace has on the host.
struct IDRange: Hashable, Sendable {
  private static let size: UInt32 = 1 << 18
  /// Above what useradd and systemd hand out, and below 2^31, which some programs take for negative.
  private static let roots = stride(from: UInt32(0x7000_0000), to: 0x7FFC_0000, by: Int(size))

  static let all = roots.map(IDRange.init)

  /// The host's id for the container's root.
  let root: UInt32

  var podmanOptions: [String] {
    let map = "0:\(root):\(Self.size)"
    return ["--uidmap", map, "--gidmap", map]
  }

  /// Makes the container's root the owner of a file.
  func own(_ path: String) throws {
    guard chown(path, root, root) == 0 else { throw StorageError(errno: errno, path) }
  }
}
