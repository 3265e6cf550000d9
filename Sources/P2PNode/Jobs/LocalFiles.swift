import Foundation
import Programs

/// What is sent of a local file or folder.
struct LocalFiles {
  /// Below the folder; nil when the source is one file.
  private(set) var names: [String]?
  private(set) var bytes: Int64 = 0

  /// - Parameter secret: a folder of which nothing is sent: the node's own.
  init(_ source: String, without secret: String) throws {
    let secret = Self.realPath(secret) ?? secret
    guard !Self.isPath(source, in: secret) else {
      throw JobError("a path to send", is: source, allowed: "one outside of the node's directory")
    }
    guard let status = Self.status(source) else { throw JobError("\(source) is gone") }
    guard status.isFolder else {
      bytes = status.bytes
      return
    }
    names = []
    var folders = [""]
    while let folder = folders.popLast() {
      for name in try Self.listed(in: "\(source)/\(folder)").map({ folder + $0 })
      where !Self.isPath("\(source)/\(name)", in: secret) {
        guard let status = Self.status("\(source)/\(name)") else { continue }
        // Git lists a repository inside of another as one name.
        if status.isFolder { folders.append(name.hasSuffix("/") ? name : name + "/") } else { names?.append(name) }
        bytes += status.bytes
      }
    }
  }

  /// Git knows best what `.gitignore` means. Outside of a repository an empty one stands in.
  private static func listed(in folder: String) throws -> [String] {
    func list(_ options: [String], _ selection: [String]) throws -> [String] {
      let output = try Program.output(
        of: "git", ["-C", folder, "-c", "core.fsmonitor="] + options + ["ls-files", "-z", "--others"] + selection,
        within: .seconds(600))
      return output.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }.filter { $0 != "./" }
    }
    let hasOwnRules = status(folder + ".skyignore") != nil
    if !hasOwnRules, let names = try? list([], ["--cached", "--exclude-standard"]), !names.isEmpty { return names }
    let empty = FileManager.default.temporaryDirectory.path + "/p2pnode-\(UUID())"
    defer { try? FileManager.default.removeItem(atPath: empty) }
    try Program.run("git", ["init", "--bare", "--template=", empty])
    return try list(
      ["--git-dir", empty, "--work-tree", "."],
      hasOwnRules ? ["-X", ".skyignore", "-x", JobFolder.results] : ["--exclude-standard"])
  }

  static func status(_ path: String) -> (isFolder: Bool, bytes: Int64)? {
    var status = stat()
    return lstat(path, &status) == 0 ? (status.st_mode & S_IFMT == S_IFDIR, Int64(status.st_size)) : nil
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
