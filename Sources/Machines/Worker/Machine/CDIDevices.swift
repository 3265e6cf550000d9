import Files
import Foundation

/// NVIDIA's GPUs as the machine's CDI files describe them.
struct CDIDevices {
  /// The folders in which engines look. A later folder overrides an earlier one.
  static let folders = ["/etc/cdi", "/var/run/cdi"]
  private static let kind = "nvidia.com/gpu"

  /// One description of a GPU.
  struct Description {
    var file: String
    var specification: CDISpecification
    var device: CDISpecification.Device
  }

  /// Why a container cannot get a GPU through CDI.
  struct Problem: Error, Equatable {
    var detail: String
    var fix: String
  }

  private let folders: [String]
  private var files: [(path: String, specification: CDISpecification)] = []
  /// The files that cannot be read, which engines ignore too.
  private var damaged: [String] = []

  init(in folders: [String] = folders) {
    self.folders = folders
    for folder in folders {
      let names = (try? Folder.names(in: folder)) ?? []
      for name in names where name.hasSuffix(".json") || name.hasSuffix(".yaml") {
        let path = "\(folder)/\(name)"
        guard let bytes = try? WholeFile.read(path), let specification = try? CDISpecification.parse(bytes) else {
          damaged.append(path)
          continue
        }
        if specification.kind == Self.kind { files.append((path, specification)) }
      }
    }
  }

  /// The file that engines follow. A new one in an earlier folder would change nothing.
  var fileInUse: String { files.last?.path ?? "/etc/cdi/nvidia.yaml" }

  static func generateCommand(output: String = CDIDevices().fileInUse) -> String {
    "sudo nvidia-ctk cdi generate --output=\(output)"
  }

  /// The description that an engine would use for a GPU, found by its id or else by its number.
  ///
  /// - Returns: nil when no file has the GPU.
  func description(ofGPU id: String, index: Int) throws(Problem) -> Description? {
    for name in [id, "\(index)"] {
      for folder in folders.reversed() {
        let found = files.filter { $0.path.hasPrefix(folder + "/") }.compactMap { path, specification in
          let device = specification.devices.first { $0.name == name }
          return device.map { Description(file: path, specification: specification, device: $0) }
        }
        guard let description = found.first else { continue }
        guard found.count == 1 else {
          let paths = found.map(\.file).joined(separator: " and ")
          throw Problem(
            detail: "\(paths) both describe it, so container engines use neither", fix: "remove the older file")
        }
        try Self.checkFiles(of: description)
        return description
      }
    }
    if let path = damaged.last(where: { $0.contains("nvidia") }) {
      throw Problem(detail: "\(path) is damaged", fix: Self.generateCommand(output: path))
    }
    return nil
  }

  private static func checkFiles(of description: Description) throws(Problem) {
    let required = description.specification.requiredFiles(of: description.device)
    guard let missing = required.first(where: { access($0, F_OK) != 0 }) else { return }
    let detail = "\(description.file) refers to \(missing), which does not exist"
    let generate = generateCommand(output: description.file)
    // A file that is generated while a device is missing leaves it out, and CUDA then fails in containers.
    guard !missing.hasPrefix("/dev/") else {
      throw Problem(detail: detail, fix: "sudo nvidia-modprobe -u -c=0; sudo nvidia-modprobe -m; \(generate)")
    }
    throw Problem(detail: detail + "; this happens after a driver update", fix: generate)
  }
}

/// Copies of CDI files in a version that every engine reads, with or without their hooks.
///
/// NVIDIA's toolkit 1.19 and later writes version 0.7.0, and rewrites its file after each driver update. All that the copy
/// lacks are the devices' groups, which root in a container does not need.
struct CDICopies {
  private let name: String
  private let folder: String

  /// - Parameter storage: that of the worker, since each worker has its own copies.
  init(storage: String, folder: String = CDIDevices.folders[1]) {
    name = "p2pnode-" + Fingerprint.of([storage])
    self.folder = folder
  }

  /// Writes the copy of a description unless it is up to date.
  ///
  /// - Returns: the device's name for the engine.
  func copy(_ description: CDIDevices.Description, keepsHooks: Bool) throws -> String {
    let suffix = Fingerprint.of([description.file]) + (keepsHooks ? "" : "-lease")
    var copy = description.specification
    if !keepsHooks { copy.removeHooks() }
    copy.cdiVersion = CDISpecification.version
    copy.kind = "p2pnode.local/\(name)-\(suffix)"
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let bytes = Array(try encoder.encode(copy))
    let path = "\(folder)/\(name)-\(suffix).json"
    if try WholeFile.readIfPresent(path) != bytes {
      if mkdir(folder, 0o755) != 0, errno != EEXIST { throw StorageError(errno: errno, folder) }
      try WholeFile.replace(path, with: bytes, mode: 0o644)
    }
    return "\(copy.kind)=\(description.device.name)"
  }

  func removeAll() throws {
    for file in try Folder.names(in: folder) where file.hasPrefix(name + "-") {
      try WholeFile.remove("\(folder)/\(file)")
    }
  }
}
