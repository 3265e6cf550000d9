import NodeAPI
import WorkerProtocol

/// What a machine says about its `/workspace` before a transfer. It may lie, but only about its own files.
package struct WorkspaceSurvey: Sendable {
  /// What a restore has to do about files that are on the machine already.
  package enum Restoring: Equatable, Sendable {
    /// The disk is new, or this rental's restore has finished.
    case plain
    /// The disk has served these earlier rentals, and all of their work is saved.
    case overSaved(markers: [String])
    /// It may have work that was never saved.
    case rescueFirst
  }

  /// Relative to `/workspace`, which is also the home directory. The shell and rsync read these patterns alike.
  ///
  /// Of a hub's cache, only the downloaded contents are listed, so a model that the renter has put beside them is saved.
  /// `CACHEDIR.TAG` is no guide, because virtual environments have it too.
  private static let patterns: [(kind: LeftOutDocument.Kind, patterns: [String])] = [
    (
      .downloads,
      [
        ".cache/huggingface/hub/*--*/blobs", ".cache/huggingface/hub/blobs", ".cache/huggingface/xet",
        ".cache/torch/hub", ".cache/pip", uvCache,
      ]
    ),
    (.trash, [".local/share/Trash", ".Trash-*"]),
  ]
  private static let uvCache: String = ".cache/uv"
  private static let mostDownloads: Int = 500
  private static let mostKilobytes: Int64 = 1 << 40

  /// The names of the ``RestoreMarker``s that it has.
  package var markers: Set<String> = []
  /// Whether its worker has said that the disk has served an earlier rental.
  package var isKeptDisk: Bool = false
  /// Whether it shows the renter's files apart from the image's.
  package private(set) var hasOwnFilesView: Bool = false
  private var bytesByPattern: [String: Int64] = [:]
  private var bytesByDownload: [String: Int64] = [:]
  private var mayLinkIntoUVCache: Bool = false
  private var ollama: OllamaStore = OllamaStore()

  /// A new machine.
  package init() {}

  /// Reads what ``script`` prints.
  package init(output: String) {
    for line in output.split(separator: "\n") {
      let words = line.split(whereSeparator: { $0 == " " || $0 == "\t" }).map(String.init)
      let bytes = words.dropFirst().first.flatMap { Int64($0) }.map { min(max($0, 0), Self.mostKilobytes) * 1024 }
      switch (words.first, words.count) {
      case ("own", 1): hasOwnFilesView = true
      case ("kept", 1): isKeptDisk = true
      case ("linked", 1): mayLinkIntoUVCache = true
      case ("marker", 2): markers.insert(words[1])
      case ("size", 3): bytesByPattern[words[2]] = min(bytesByPattern[words[2], default: 0] + (bytes ?? 0), 1 << 50)
      case ("download", 3...): addDownload(line)
      case ("blob", 3): ollama.addBlob(at: words[2], bytes: bytes ?? 0)
      case ("pulled", 2...), ("made", 2...):
        ollama.addManifest(at: words[1], digests: words.dropFirst(2), isPulled: words[0] == "pulled")
      default: break
      }
    }
  }

  private mutating func addDownload(_ line: Substring) {
    let fields = line.split(separator: " ", maxSplits: 2).map(String.init)
    guard fields.count == 3, let bytes = Int64(fields[1]), DeclaredDownloads.isAllowed(path: fields[2]),
      bytesByDownload.count < Self.mostDownloads
    else { return }
    bytesByDownload[fields[2]] = min(max(bytes, 0), Self.mostKilobytes * 1024)
  }

  /// A command for the machine's shell. Where an image lacks one of its programs, more is saved.
  package static var script: String {
    let quoted = patterns.flatMap(\.patterns).map { "'\($0)'" }.joined(separator: " ")
    return """
      PATH=$PATH:/usr/bin:/bin
      cd /workspace || exit
      [ ! -e \(KeptDisk.marker) ] || echo kept
      for file in \(RestoreMarker.pattern) /\(RestoreMarker.pattern); do [ ! -e "$file" ] || echo "marker ${file#/}"; done
      \(DeclaredDownloads.listing)
      if [ -d \(KeptDisk.ownFilesPath) ]; then echo own; cd \(KeptDisk.ownFilesPath); fi
      for pattern in \(quoted); do
        for path in $pattern; do
          [ ! -e "$path" ] || du -sk "$path" | while read -r size rest; do echo "size $size $pattern"; done
        done
      done
      if [ -d \(uvCache) ]; then
        links=$(find . -path ./\(uvCache) -prune -o -lname '*/\(uvCache)/*' -print) && [ -z "$links" ] || echo linked
      fi
      \(OllamaStore.script)
      true
      """
  }

  /// rsync's patterns for what a save leaves out.
  ///
  /// - Parameter saved: the kinds that the owner wants to have saved.
  package func exclusions(saving saved: [LeftOutDocument.Kind]) -> [String] {
    let patterns = leftOutPatterns(saving: saved).flatMap(\.patterns)
    let downloads = saved.contains(.downloads) ? [] : ollama.pulledPaths + bytesByDownload.keys.sorted()
    return (patterns + downloads).map { "/" + $0 }
  }

  /// What the machine has of that.
  package func leftOut(saving saved: [LeftOutDocument.Kind]) -> [LeftOutDocument] {
    leftOutPatterns(saving: saved).compactMap { kind, patterns in
      var sizes = patterns.compactMap { pattern in bytesByPattern[pattern].map { (path: pattern, bytes: $0) } }
      if kind == .downloads, !ollama.pulledPaths.isEmpty { sizes.append((OllamaStore.path, ollama.pulledBytes)) }
      if kind == .downloads {
        sizes += bytesByDownload.sorted { $0.key < $1.key }.map { (path: $0.key, bytes: $0.value) }
      }
      return sizes.isEmpty
        ? nil : LeftOutDocument(kind, bytes: sizes.map(\.bytes).reduce(0, +), paths: sizes.map(\.path))
    }
  }

  /// - Parameter isSaved: whether the rental with a marker has had its last save.
  package func restoring(for own: RestoreMarker, isSaved: (String) -> Bool) -> Restoring {
    guard !markers.contains(own.name), isKeptDisk || !markers.isEmpty else { return .plain }
    return !markers.isEmpty && markers.allSatisfy(isSaved) ? .overSaved(markers: markers.sorted()) : .rescueFirst
  }

  private func leftOutPatterns(saving saved: [LeftOutDocument.Kind]) -> [(
    kind: LeftOutDocument.Kind, patterns: [String]
  )] {
    Self.patterns.filter { !saved.contains($0.kind) }.map { kind, patterns in
      (kind, patterns.filter { $0 != Self.uvCache || !mayLinkIntoUVCache })
    }
  }
}
