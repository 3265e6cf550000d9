import Files
import Foundation
import SystemPackage
import WorkerProtocol

/// What an engine says about an image. A renter can choose all of it.
struct ImageDetails: Decodable, Equatable {
  /// The format has none.
  struct PortOptions: Decodable, Equatable {}

  struct Configuration: Decodable, Equatable {
    var variables: [String]?
    var workingDirectory: String?
    var user: String?
    var entrypoint: [String]?
    var arguments: [String]?
    /// By names such as `7860/tcp`.
    var exposedPorts: [String: PortOptions]?

    private enum CodingKeys: String, CodingKey {
      case variables = "Env"
      case workingDirectory = "WorkingDir"
      case user = "User"
      case entrypoint = "Entrypoint"
      case arguments = "Cmd"
      case exposedPorts = "ExposedPorts"
    }
  }

  var id: String
  var bytes: Int64
  var tags: [String]?
  var configuration: Configuration?

  private enum CodingKeys: String, CodingKey {
    case id = "Id"
    case bytes = "Size"
    case tags = "RepoTags"
    case configuration = "Config"
  }

  var environment: [String: String] {
    var variables: [String: String] = [:]
    for line in configuration?.variables ?? [] {
      guard let equals = line.firstIndex(of: "=") else { continue }
      variables[String(line[..<equals])] = String(line[equals...].dropFirst())
    }
    return variables
  }

  var program: ImageProgram {
    let names = (configuration?.exposedPorts ?? [:]).keys
    let ports = names.compactMap { Int($0.replacing("/tcp", with: "")) }
    let words = (configuration?.entrypoint ?? []) + (configuration?.arguments ?? [])
    return ImageProgram(words: words, exposedPorts: ports.sorted())
  }

  /// Where its programs start; nil if it does not say. Builders write `/` for an image without `WORKDIR`.
  var workingDirectory: String? {
    guard let path = configuration?.workingDirectory, path.hasPrefix("/"), path != "/" else { return nil }
    return path
  }

  /// The home directory that its programs have under `docker run`; nil unless ``isPlainFolder(_:in:)`` holds for it.
  ///
  /// - Parameter files: the folder with the image's files.
  func home(in files: String) -> String? {
    let candidates = [environment["HOME"], homeOfUser(in: files), "/root"].compactMap { $0 }
    // Programs would fail, or the worker's own mounts would be hidden.
    let reserved = ["bin", "dev", "etc", "lib", "proc", "run", "sbin", "sys", "tmp", "usr", "workspace"]
    return candidates.first { path in
      let top = path.split(separator: "/").first.map(String.init) ?? ""
      return !reserved.contains(top) && Self.isPlainFolder(path, in: files)
    }
  }

  private func homeOfUser(in files: String) -> String? {
    guard let user = configuration?.user?.split(separator: ":").first, Self.isPlainFolder("/etc", in: files) else {
      return nil
    }
    let path = files + "/etc/passwd"
    guard let status = Stat(ofEntry: path), status.type == .regular, status.size < 1 << 20,
      let bytes = try? WholeFile.read(path)
    else { return nil }
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    let entries = lines.map { $0.split(separator: ":", omittingEmptySubsequences: false) }
    return entries.first { $0.count >= 6 && ($0[0] == user || $0[2] == user) }.map { String($0[5]) }
  }

  /// Whether a path of the image is a folder that the machine can safely mount. A link would lead out of the image, and
  /// punctuation would end a mount option.
  static func isPlainFolder(_ path: String, in files: String) -> Bool {
    guard path.wholeMatch(of: /(\/[A-Za-z0-9_][A-Za-z0-9_.-]*)+/) != nil, path.utf8.count <= 256 else { return false }
    var current = files
    for name in path.split(separator: "/") {
      current += "/\(name)"
      guard Stat(ofEntry: current)?.type == .directory else { return false }
    }
    return true
  }
}
