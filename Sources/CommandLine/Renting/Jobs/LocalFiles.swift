import CommandSupport
import Files
import Foundation
import NodeFiles
import SystemPackage
import Workspaces

/// What is sent of a local file or folder.
struct LocalFiles {
  /// Below the folder; nil when the source is one file.
  private(set) var names: [String]?
  private(set) var bytes: Int64 = 0
  /// The files in the folder that are held back because each is a ``SecretFile``.
  private(set) var secrets: [String] = []
  /// The symbolic links that lead out of the folder. Their targets are not sent.
  private(set) var brokenLinks: [String] = []
  /// The folders that are left out because another file system is mounted there.
  private(set) var mountPoints: Set<String> = []
  /// By the name of each file or folder in the source.
  private(set) var bytesByEntry: [String: Int64] = [:]
  private let source: String

  /// - Parameter secret: a folder of which nothing is sent: the node's own.
  init(_ source: String, without secret: String) throws {
    self.source = source
    let secret = Self.realPath(secret) ?? secret
    guard !Self.isPath(source, in: secret) else {
      throw CommandFailure("cannot upload \"\(source.excerpt)\": it is inside the node's data directory")
    }
    guard let status = Self.status(source) else { throw CommandFailure("\(source) no longer exists") }
    guard status.isFolder else {
      bytes = status.bytes
      return
    }
    names = []
    var folders = [""]
    var mounts = MountPoints(below: source)
    while let folder = folders.popLast() {
      for name in try IgnoreRules(in: "\(source)/\(folder)").remainingNames().map({ folder + $0 })
      where !Self.isPath("\(source)/\(name)", in: secret) {
        if let mountPoint = mounts.mountPoint(above: name) {
          mountPoints.insert(mountPoint)
          continue
        }
        guard let status = Self.status("\(source)/\(name)") else { continue }
        if !status.isFolder, SecretFile.isSecret(name, in: source) {
          secrets.append(name)
          continue
        }
        // Git lists a repository inside of another as one name.
        if status.isFolder { folders.append(name.hasSuffix("/") ? name : name + "/") } else { names?.append(name) }
        count(status.bytes, of: name)
        if leadsOutside(name) { brokenLinks.append(name) }
      }
    }
  }

  /// Everything in an ``Upload``. Its sender has applied the ignore files, and git must not read a stranger's `.git`.
  init(uploaded source: String) throws {
    self.source = source
    guard Self.status(source)?.isFolder == true else {
      bytes = Self.status(source)?.bytes ?? 0
      return
    }
    names = []
    for name in try FileManager.default.subpathsOfDirectory(atPath: source).sorted() {
      guard let status = Self.status("\(source)/\(name)"), !status.isFolder else { continue }
      names?.append(name)
      count(status.bytes, of: name)
    }
  }

  private mutating func count(_ fileBytes: Int64, of name: String) {
    bytes += fileBytes
    bytesByEntry[String(name.prefix { $0 != "/" }), default: 0] += fileBytes
  }

  private func leadsOutside(_ name: String) -> Bool {
    guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: "\(source)/\(name)") else {
      return false
    }
    var depth = name.count { $0 == "/" }
    for part in target.split(separator: "/") where part != "." && depth >= 0 { depth += part == ".." ? -1 : 1 }
    return target.hasPrefix("/") || depth < 0
  }

  static func isPrivateKey(_ path: String) -> Bool {
    let content = try? WholeFile.read(path, limit: SecretFile.largestBytes)
    return SecretFile.hasPrivateKey(String(decoding: content ?? [], as: UTF8.self))
  }

  /// The files and the whole folders that are not sent, apart from secrets, git's own and the results of jobs.
  func leftOut() throws -> [String] {
    guard let names else { return [] }
    let sent = Set(names + secrets)
    let sentFolders = Set(sent.flatMap { name in name.indices.filter { name[$0] == "/" }.map { String(name[...$0]) } })
    return try ([""] + sentFolders.sorted()).flatMap { folder in
      let entries = try FileManager.default.contentsOfDirectory(atPath: "\(source)/\(folder)").sorted()
      return entries.filter { $0 != ".git" && $0 != JobFolder.results }.compactMap { entry -> String? in
        let path = "\(source)/\(folder)\(entry)"
        guard Self.status(path)?.isFolder == true else { return sent.contains(folder + entry) ? nil : folder + entry }
        guard let inside = try? Folder.names(in: path) else { return "\(folder)\(entry)/ (it cannot be read)" }
        return inside.isEmpty || sentFolders.contains("\(folder)\(entry)/") ? nil : "\(folder)\(entry)/"
      }
    }
  }

  static func status(_ path: String) -> (isFolder: Bool, bytes: Int64)? {
    Stat(ofEntry: path).map { ($0.type == .directory, $0.size) }
  }

  /// The absolute path without links; nil when there is nothing.
  static func realPath(_ path: String) -> String? {
    guard let real = realpath(path, nil) else { return nil }
    defer { free(real) }
    return String(cString: real)
  }

  static func isPath(_ path: String, in folder: String) -> Bool {
    path.split(separator: "/").starts(with: folder.split(separator: "/"))
  }
}
