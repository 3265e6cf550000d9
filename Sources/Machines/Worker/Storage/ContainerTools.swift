import Files
import Foundation
import Hardware
import Programs
import Synchronization

/// The worker's programs that run inside of containers, with the libraries and the loader that they need: an image may have
/// others or none.
package final class ContainerTools: Sendable {
  /// A program of the machine and its name in the folder.
  private struct Tool {
    var name: String
    var places: [String]
    /// The Debian package that has it; nil when it can be missing.
    var package: String?
    /// Whether renters can run it by its name when their image lacks it.
    var isCommand = false
  }

  private static let all = [
    Tool(name: "dropbear", places: ["dropbear"], package: "dropbear-bin"),
    Tool(
      name: "sftp-server",
      places: [
        "/usr/lib/openssh/sftp-server", "/usr/lib/sftp-server", "/usr/libexec/openssh/sftp-server",
        "/usr/lib/ssh/sftp-server",
      ], package: "openssh-sftp-server"),
    Tool(name: "sleep", places: ["sleep"]),
    Tool(name: "rsync", places: ["rsync"], package: "rsync", isCommand: true),
    Tool(name: "ssh", places: ["ssh"], isCommand: true),
    Tool(name: "scp", places: ["scp"], isCommand: true),
    Tool(name: "dtach", places: ["dtach"], isCommand: true),
  ]

  /// The programs without which no renter gets in, where they can be, and the Debian packages that have them.
  static var needs: [(name: String, package: String, places: [String])] {
    all.compactMap { tool in tool.package.map { (tool.name, $0, tool.places) } }
  }

  private let storage: String
  private let program: String
  private let collected = Mutex<String?>(nil)

  /// Tools that are not collected yet.
  ///
  /// - Parameter program: the path of `p2pnode`, which looks at the GPUs from inside.
  init(in storage: String, program: String) {
    self.storage = storage
    self.program = program
  }

  /// The folder with the programs. It is named after what is in it: containers that run keep theirs when the machine's
  /// programs are updated.
  func path() throws -> String {
    try collected.withLock { collected in
      let path = try collected ?? collect()
      collected = path
      return path
    }
  }

  /// Makes the next container get the machine's programs as they are now.
  func refresh() { collected.withLock { $0 = nil } }

  /// Removes the folders of former versions. No container may use them.
  func removeFormer() throws {
    try collected.withLock { current in
      guard let current else { return }
      for name in try Folder.names(in: storage) where name.hasPrefix("tools-") {
        if "\(storage)/\(name)" != current { try Program.remove("\(storage)/\(name)") }
      }
    }
  }

  private func collect() throws -> String {
    var programs = Self.all.compactMap { tool in tool.places.lazy.compactMap(Program.find).first.map { (tool, $0) } }
    programs.append((Tool(name: "p2pnode", places: []), program))
    var files: [String: String] = [:]
    for (tool, path) in programs {
      files[tool.name] = path
      for (name, library) in try Self.libraries(of: path) { files[name] = library }
    }
    for library in Self.driverLibraries() + [Self.userDatabaseLibrary].compactMap(\.self) {
      files["lib/" + URL(fileURLWithPath: library).lastPathComponent] = library
      files.merge(try Self.libraries(of: library)) { known, _ in known }
    }
    // It is linked statically. Ubuntu has a script under the usual name.
    files["ldconfig"] = Program.find("ldconfig.real") ?? Program.find("ldconfig")
    let stamps = files.map { "\($0.key) \(Fingerprint.stamp(ofFile: $0.value))" }
    let path = "\(storage)/tools-\(Fingerprint.of(stamps.sorted()))"
    guard !FileManager.default.fileExists(atPath: path) else { return path }
    let unfinished = path + ".new"
    try Program.remove(unfinished)
    for folder in [unfinished, unfinished + "/lib", unfinished + "/bin", unfinished + "/vendors"] {
      try FileManager.default.createDirectory(
        atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o755])
    }
    for (name, file) in files {
      try Program.run("cp", ["--dereference", "--reflink=auto", file, "\(unfinished)/\(name)"])
      // Other programs run through the loader. The ssh server would execute itself again for each connection, with
      // the image's loader; it skips that when it cannot.
      chmod("\(unfinished)/\(name)", ["ld.so", "ldconfig"].contains(name) ? 0o755 : 0o644)
    }
    for driver in [Self.nvidiaOpenCL, Self.amdOpenCL] {
      try (driver + "\n").write(toFile: "\(unfinished)/vendors/\(driver).icd", atomically: false, encoding: .utf8)
    }
    let inside = ContainerFiles.tools
    for (tool, _) in programs where tool.isCommand {
      let script = "#!/bin/sh\nexec \(inside)/ld.so --library-path \(inside)/lib \(inside)/\(tool.name) \"$@\"\n"
      let path = "\(unfinished)/bin/\(tool.name)"
      try script.write(toFile: path, atomically: false, encoding: .utf8)
      chmod(path, 0o755)
    }
    guard rename(unfinished, path) == 0 else { throw StorageError(errno: errno, path) }
    return path
  }

  /// The path of ``ContainerFiles/userDatabaseLibrary``. Debian leaves it out of the loader's cache.
  static var userDatabaseLibrary: String? {
    guard let systemLibrary = installed(["libc.so.6"]).first else { return nil }
    let path =
      URL(fileURLWithPath: systemLibrary).deletingLastPathComponent().path + "/" + ContainerFiles.userDatabaseLibrary
    return access(path, R_OK) == 0 ? path : nil
  }

  /// The makers' drivers for OpenCL.
  static let nvidiaOpenCL = "libnvidia-opencl.so.1"
  static let amdOpenCL = "libamdocl64.so"

  /// What the capacity check loads while it runs. NVIDIA's toolkit brings its driver into the container, which needs the
  /// parts of this C library; AMD's brings only the devices.
  private static func driverLibraries() -> [String] {
    let ofC = ["libdl.so.2", "libpthread.so.0", "librt.so.1"]
    return installed(ofC + [OpenCLDevice.libraryName, amdOpenCL, "libamd_comgr.so.2", "libamd_comgr.so.3"])
  }

  /// The paths of those libraries that the machine has.
  package static func installed(_ names: [String]) -> [String] {
    // `libdl.so.2 (libc6,x86-64) => /lib/x86_64-linux-gnu/libdl.so.2`, with those for 32 bits after it.
    let lines = ((try? Program.run("ldconfig", ["-p"])) ?? "").utf8.split(separator: 0x0A)
    let paths = lines.compactMap { $0.split(separator: 0x20).last.flatMap { String($0) } }
    // The dynamic loader looks in these folders first.
    let preferred = (ProcessInfo.processInfo.environment["LD_LIBRARY_PATH"] ?? "").split(separator: ":")
    return names.compactMap { name in
      let candidates = preferred.map { "\($0)/\(name)" } + paths.filter { $0.hasSuffix("/" + name) }
      return (candidates + ["/opt/rocm/lib/" + name]).first { access($0, R_OK) == 0 }
    }
  }

  /// What a program is linked to, by the name in the folder.
  package static func libraries(of program: String) throws -> [String: String] {
    let output = try Program.run("ldd", [program])
    var files: [String: String] = [:]
    for line in output.split(separator: "\n") {
      // `libz.so.1 => /lib/libz.so.1 (0x…)`, and for the loader `/lib64/ld-linux-x86-64.so.2 (0x…)`.
      let words = line.split(separator: " ").map { String($0.drop { $0 == "\t" }) }
      guard let file = words.first(where: { $0.hasPrefix("/") }) else { continue }
      let name = file.split(separator: "/").last.map(String.init) ?? file
      files[name.hasPrefix("ld-linux") || name.hasPrefix("ld64") ? "ld.so" : "lib/\(name)"] = file
    }
    return files
  }
}
