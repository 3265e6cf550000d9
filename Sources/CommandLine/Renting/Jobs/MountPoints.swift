import Files
import Foundation
import SystemPackage

/// Finds the other file systems below a folder, such as a cloud drive, which an upload must not enter.
struct MountPoints {
  private let source: String
  private let device: dev_t?
  /// Whether each folder that has been looked at is on another one.
  private var isForeign: [String: Bool] = [:]

  init(below source: String) {
    self.source = source
    device = Self.device(ofFolder: source)
  }

  /// The first folder on a path that is on another file system; nil if there is none.
  mutating func mountPoint(above name: String) -> String? {
    for index in name.indices where name[index] == "/" {
      let folder = String(name[..<index])
      let verdict = isForeign[folder] ?? Self.device(ofFolder: "\(source)/\(folder)").map { $0 != device } ?? false
      isForeign[folder] = verdict
      if verdict { return folder }
    }
    return nil
  }

  private static func device(ofFolder path: String) -> dev_t? {
    Stat(ofEntry: path).flatMap { $0.type == .directory ? $0.deviceID.rawValue : nil }
  }
}
