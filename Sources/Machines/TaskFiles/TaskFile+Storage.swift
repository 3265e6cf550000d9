import Foundation
import Jobs
import Yams

/// The sections `file_mounts` and `volumes` of a task.
extension TaskFile {
  /// A bucket or a volume, as the file names it. Variables in it have not been filled in.
  package struct Storage: Equatable {
    package enum Place: Equatable {
      case url(String)
      /// One that SkyPilot would create in whichever cloud it runs on.
      case named(String)
    }

    package let target: String
    package let place: Place
    package let isWritable: Bool
  }

  /// A local path or a bucket's URL. Which of the two it is may depend on a variable.
  struct Source {
    let text: String
    let target: String
    let isWritable: Bool
  }

  private static let modes = ["MOUNT", "MOUNT_CACHED", "COPY"]

  mutating func readMount(_ node: Node, at target: String) throws {
    let name = "file_mounts.\(target)"
    guard node.mapping != nil else { return add(source: try text(node, name), at: target, isWritable: false) }
    let fields = try section(
      node, name, known: ["name", "source", "store", "mode", "config"], needless: ["persistent", "type"])
    let mode = try value(of: "mode", in: fields, allowed: Self.modes.joined(separator: ", ")) { text in
      Self.modes.first { $0 == text.uppercased() }
    }
    let isReadOnly = ["mount", "mount_cached"].contains { fields["config"]?[$0]?["read_only"]?.bool == true }
    let isWritable = mode != "COPY" && !isReadOnly

    if let source = fields["source"] {
      try readSources(source, at: target, isWritable: isWritable)
    } else if let bucket = try fields["name"].map({ try text($0, "name") }) {
      storages.append(
        Storage(target: target, place: try place(of: bucket, store: fields["store"]), isWritable: isWritable))
    } else {
      throw refusal(node, name, allowed: "a path, a bucket's URL, or a section with source or name")
    }
  }

  /// A volume without a name lasts only as long as the machine, like any folder there.
  mutating func readVolume(_ node: Node, at target: String) throws {
    guard let name = node.mapping == nil ? node : node["name"] else {
      ignored.insert("volumes.\(target)")
      return
    }
    storages.append(Storage(target: target, place: .named(try text(name, "volumes.\(target)")), isWritable: true))
  }

  /// SkyPilot puts each file or folder of a list into the bucket under its own name.
  private mutating func readSources(_ node: Node, at target: String, isWritable: Bool) throws {
    for entry in list(node) {
      let source = try text(entry, "source")
      let name = source.split(separator: "/").last ?? ""
      add(source: source, at: node.sequence == nil ? target : "\(target)/\(name)", isWritable: isWritable)
    }
  }

  private mutating func add(source: String, at target: String, isWritable: Bool) {
    let entry = Source(text: source, target: target, isWritable: isWritable)
    if source.contains("$") { variableSources.append(entry) } else { add(entry, meaning: source) }
  }

  /// Sorts the sources that have variables into local paths and buckets.
  package mutating func resolveSources(with values: [String: String]) {
    for source in variableSources { add(source, meaning: source.text.filled(with: values)) }
    variableSources = []
  }

  private mutating func add(_ source: Source, meaning text: String) {
    guard !text.contains("://") else {
      return storages.append(Storage(target: source.target, place: .url(source.text), isWritable: source.isWritable))
    }
    task.mounts.append(JobTask.Mount(source: source.text, target: source.target))
    guard source.isWritable else { return }
    warnings.append("\(text) is sent from this computer, and what the task writes to \(source.target) is not kept.")
  }

  private func place(of bucket: String, store: Node?) throws -> Storage.Place {
    guard let store, try text(store, "store").lowercased() != "volume" else { return .named(bucket) }
    let allowed = BucketAddress.schemes.keys.sorted().joined(separator: ", ")
    let scheme = try value(store, "store", allowed: allowed) { BucketAddress.schemes[$0.lowercased()] }
    return .url(scheme == "cos" ? "cos://any/\(bucket)" : "\(scheme)://\(bucket)")
  }
}
