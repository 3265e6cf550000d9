import Foundation
import Yams

/// Which files of the Container Device Interface an engine reads.
enum CDISupport: Equatable {
  case none
  /// Podman before 5.1 ignores a whole file that has a field from after version 0.5.0 or 0.6.0 of the interface.
  case onlyVersion5
  case current
}

/// A file of the Container Device Interface (https://github.com/cncf-tags/container-device-interface), with the fields of
/// its version 0.5.0. Encoding it therefore gives a file that older engines read.
struct CDISpecification: Codable, Equatable {
  struct Device: Codable, Equatable {
    var name: String
    var containerEdits: Edits
  }

  struct Edits: Codable, Equatable {
    var env: [String]?
    var deviceNodes: [Node]?
    var hooks: [Hook]?
    var mounts: [Mount]?
  }

  struct Node: Codable, Equatable {
    var path: String
    var hostPath: String?
    var type: String?
    var major: Int64?
    var minor: Int64?
    var fileMode: UInt32?
    var permissions: String?
    var uid: UInt32?
    var gid: UInt32?
  }

  struct Hook: Codable, Equatable {
    var hookName: String
    var path: String
    var args: [String]?
    var env: [String]?
    var timeout: Int?
  }

  struct Mount: Codable, Equatable {
    var hostPath: String
    var containerPath: String
    var options: [String]?
    var type: String?
  }

  var cdiVersion: String
  var kind: String
  var devices: [Device]
  var containerEdits: Edits?

  static let version = "0.5.0"

  var isNewer: Bool { ProgramVersion(in: cdiVersion).map { $0 > ProgramVersion(0, 5, 0) } ?? true }

  func edits(for device: Device) -> [Edits] { [device.containerEdits, containerEdits].compactMap { $0 } }

  /// The device files of the machine that a container gets with this device.
  func nodes(of device: Device) -> [String] {
    edits(for: device).flatMap { $0.deviceNodes ?? [] }.map { $0.hostPath ?? $0.path }
  }

  /// The files of the machine without which a container with this device does not start.
  func requiredFiles(of device: Device) -> [String] {
    let mounts = edits(for: device).flatMap { $0.mounts ?? [] }.map(\.hostPath).filter { $0.hasPrefix("/") }
    let hooks = edits(for: device).flatMap { $0.hooks ?? [] }.map(\.path)
    // The engine looks at a device file only for what the description leaves out.
    let allNodes = edits(for: device).flatMap { $0.deviceNodes ?? [] }
    let nodes = allNodes.filter { $0.major == nil || $0.type == nil }
    return mounts + hooks + nodes.map { $0.hostPath ?? $0.path }
  }

  mutating func removeHooks() {
    containerEdits?.hooks = nil
    for index in devices.indices { devices[index].containerEdits.hooks = nil }
  }

  /// Reads a file in YAML or JSON.
  static func parse(_ bytes: [UInt8]) throws -> CDISpecification {
    try YAMLDecoder().decode(CDISpecification.self, from: Data(bytes))
  }
}
