import CommandSupport
import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeFiles
import Programs
import TaskFiles
import Workspaces

/// The sources of a task that a ``MembersComputer`` has sent.
struct Upload {
  private static let maximumFiles: Int = 200_000
  /// What a file system takes even for the smallest file.
  private static let blockBytes: Int64 = 4096
  private static let longestUnpacking: Duration = .seconds(3600)

  /// By where each source is on this computer, what the job calls it. Such a name is no path here, and stays the same
  /// from launch to launch, so that a machine that is reused gets only the changes.
  private var names: [String: String] = [:]

  /// Has the client send the sources, and makes the mounts lead to them.
  init(
    _ mounts: inout [JobTask.Mount], variables: [String: String], from user: MembersComputer,
    in directory: DataDirectory
  )
    throws
  {
    guard !mounts.isEmpty else { return }
    let typed = mounts.map { $0.source.filled(with: variables) }
    let session = user.member
    let folder = session.folder + "/files"
    let team = TeamFolder(session.token, in: directory)
    var room = team.room(limitBytes: session.diskLimitBytes)
    var request = ClientRequest(.upload, typed)
    request.room = UploadRoom(bytes: max(0, room.freeBytes), files: Self.maximumFiles, advice: room.advice)
    let origins = (try user.ask(request) ?? "").split(separator: "\0")
    // Other commands may have taken room meanwhile. The archive is deleted as soon as it is unpacked.
    room = team.room(limitBytes: session.diskLimitBytes)
    room.usedBytes -= LocalFiles.status(session.archive)?.bytes ?? 0
    if let obstacle = room.obstacle(toAdding: try Self.unpackedBytes(of: session.archive), of: "the upload") {
      throw CommandFailure("\(obstacle). To send less, list folders in .skyignore")
    }
    try Self.unpack(session.archive, into: folder)
    for (index, source) in typed.enumerated() {
      guard let path = LocalFiles.realPath("\(folder)/\(index)"), index < origins.count else {
        throw CommandFailure("the upload lacks \"\(source.excerpt)\"")
      }
      let parts = origins[index].split(separator: "/").filter { $0 != "." && $0 != ".." }
      names[path] = TerminalText.clean("upload:/" + parts.joined(separator: "/"))
      mounts[index].source = path
    }
  }

  /// Gives the mounts their names.
  func rename(_ mounts: inout [JobTask.Mount]) {
    for (index, mount) in mounts.enumerated() { mounts[index].source = names[mount.source] ?? mount.source }
  }

  /// A message with those names in the place of this computer's paths.
  func renamed(in text: String) -> String {
    names.sorted { $0.key > $1.key }.reduce(text) { $0.replacing($1.key, with: $1.value) }
  }

  /// Where the source of a renamed mount is.
  func path(of mount: JobTask.Mount) -> String? { names.filter { $0.value == mount.source }.keys.min() }

  /// Throws unless the archive has only plain files and folders. No path can then lead out of it.
  static func unpackedBytes(of archive: String) throws -> Int64 {
    let options = ["--list", "--verbose", "--numeric-owner", "--quoting-style=escape", "--force-local", "--file"]
    let listing = try Program.output(of: "tar", options + [archive], within: longestUnpacking, maximumBytes: 64 << 20)
    let lines = listing.split(separator: UInt8(ascii: "\n"))
    guard lines.count <= maximumFiles else {
      throw CommandFailure("the upload has \(lines.count) files and folders; allowed: at most \(maximumFiles)")
    }
    var total: Int128 = 0
    for line in lines {
      // Such as `-rw-r--r-- 0/0 1024 2027-01-03 12:00 name`.
      let text = String(decoding: line, as: UTF8.self)
      let fields = text.split(separator: " ", maxSplits: 5)
      guard fields.count == 6, "-d".contains(fields[0].prefix(1)), let bytes = Int64(fields[2]), bytes >= 0 else {
        throw CommandFailure(
          "an upload can have only files and folders, and not \"\(String(fields.last ?? "").excerpt)\"")
      }
      total += Int128(bytes) + Int128(blockBytes)
    }
    return Int64(min(total, 1 << 60))
  }

  /// tar refuses names with `..`, and makes absolute ones relative.
  static func unpack(_ archive: String, into folder: String) throws {
    try Folder.create(folder)
    let options = ["--extract", "--no-same-owner", "--no-same-permissions", "--force-local", "--directory", folder]
    let unpacking = Result { try Program.run("tar", options + ["--file", archive], within: longestUnpacking) }
    // The node must be able to remove whatever has arrived.
    try Program.run("chmod", ["-R", "u+rwX", folder], within: longestUnpacking)
    if case .failure(let error as Program.Failure) = unpacking {
      throw CommandFailure("the upload cannot be unpacked: \(error.firstMessage)")
    }
    try WholeFile.remove(archive)
  }
}
