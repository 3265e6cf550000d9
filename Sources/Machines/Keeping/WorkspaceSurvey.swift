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
        ".cache/torch/hub", ".cache/pip", uvCache, OllamaStore.path + "/blobs/*-partial*",
      ]
    ),
    (.trash, [".local/share/Trash", ".Trash-*"]),
    (.ignored, []),
  ]
  private static let uvCache: String = ".cache/uv"
  /// The file in which the renter lists paths that are not saved.
  private static let ignoreFile: String = ".p2pnodeignore"
  /// Of downloads, models and ignored paths each. Further ones are saved.
  private static let mostPaths: Int = 2000
  private static let mostKilobytes: Int64 = 1 << 40

  /// The names of the ``RestoreMarker``s that it has.
  package var markers: Set<String> = []
  /// Whether its worker has said that the disk has served an earlier rental.
  package var isKeptDisk: Bool = false
  /// Whether it shows the renter's files apart from the image's.
  package private(set) var hasOwnFilesView: Bool = false
  private var bytesByPattern: [String: Int64] = [:]
  private var bytesByDownload: [String: Int64] = [:]
  /// Those of the downloads that another machine can fetch again.
  private var sourcesByPath: [String: FileDownload] = [:]
  /// The downloads that the renter has changed or deleted.
  private var replacedPaths: Set<String> = []
  private var bytesByModel: [String: Int64] = [:]
  private var bytesByIgnoredPattern: [String: Int64] = [:]
  private var mayLinkIntoUVCache: Bool = false

  /// A new machine.
  package init() {}

  /// Reads what ``script(updatingRecords:)`` prints.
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
      case ("download", 5...): addDownload(words, at: Self.path(in: line, after: 4), bytes: bytes ?? 0)
      case ("replaced", 2...): replacedPaths.insert(Self.path(in: line, after: 1))
      case ("model", 3...): Self.add(Self.path(in: line, after: 2), bytes: bytes ?? 0, to: &bytesByModel)
      case ("ignored", 3...): Self.add(Self.path(in: line, after: 2), bytes: bytes ?? 0, to: &bytesByIgnoredPattern)
      default: break
      }
    }
  }

  /// The rest of a line, which may have spaces.
  private static func path(in line: Substring, after wordCount: Int) -> String {
    String(line.split(separator: " ", maxSplits: wordCount).last ?? "")
  }

  private static func add(_ pattern: String, bytes: Int64, to sizes: inout [String: Int64]) {
    if FileDownload.isAllowed(path: pattern.replacing("*", with: "x")), sizes.count < mostPaths {
      sizes[pattern] = bytes
    }
  }

  private mutating func addDownload(_ words: [String], at path: String, bytes: Int64) {
    guard FileDownload.isAllowed(path: path), bytesByDownload.count < Self.mostPaths else { return }
    bytesByDownload[path] = bytes
    guard words[2].wholeMatch(of: /[0-9a-f]{64}/) != nil, let link = try? DownloadLink(words[3]), link.isLasting else {
      return
    }
    sourcesByPath[path] = FileDownload(url: link.url, path: path, sha256: words[2])
  }

  var sources: [FileDownload] { Array(sourcesByPath.values) }

  func hasRecord(of path: String) -> Bool { bytesByDownload[path] != nil || replacedPaths.contains(path) }

  /// The large files that look like models, and that a save carries. The largest is first.
  var modelsWithoutSource: [(path: String, bytes: Int64)] {
    let carried = bytesByModel.filter { model in
      bytesByDownload[model.key] == nil && !bytesByIgnoredPattern.keys.contains(where: model.key.hasPrefix)
    }
    return carried.map { (path: $0.key, bytes: $0.value) }.sorted { ($1.bytes, $0.path) < ($0.bytes, $1.path) }
  }

  /// Notes which downloads the renter has deleted, and which of Ollama's models can be fetched again.
  private static let updateRecords: String = """
    mkdir -p \(DownloadRecords.folder)
    for file in \(DownloadRecords.folder)/*.done; do
      load "$file"
      path=$known_path
      [ -z "$bytes" ] || [ -e "./$path" ] || note "0 0" - ""
    done
    \(OllamaStore.script)
    """

  /// A missing file whose record stands was evicted by the provider, and keeps its source. Sizes are in KiB, like `du`'s.
  private static let listFiles: String = #"""
    for file in \#(DownloadRecords.folder)/*.done; do
      load "$file"
      path=$known_path
      [ -n "$bytes" ] || continue
      if is_intact || { [ ! -e "./$path" ] && [ "$bytes $time" != "0 0" ]; }; then
        echo "download $(((bytes + 1023) / 1024)) $known_hash ${known_url:--} $path"
      else echo "replaced $path"
      fi
    done
    find . -xdev -name '.?*' -prune -o -type f -size +200000 \( -name '*.safetensors' -o -name '*.gguf' -o -name '*.ckpt' \
      -o -name '*.pth' \) -print 2> /dev/null | while read -r path; do
      echo "model $(($(stat -c %s "$path") / 1024)) ${path#./}"
    done
    [ ! -f \#(ignoreFile) ] || { cat \#(ignoreFile); echo; } | tr -d '\r' | while read -r pattern; do
      for prefix in "$(printf '\357\273\277')" /workspace ./ /; do pattern=${pattern#"$prefix"}; done
      pattern=${pattern%/}
      (IFS=; set -- $pattern; [ ! -e "$1" ] || echo "ignored $(du -skc -- "$@" | tail -n 1 | cut -f 1) $pattern")
    done
    """#

  /// A command for the machine's shell. Where an image lacks one of its programs, more is saved.
  ///
  /// - Parameter updatingRecords: true only while the renter has the machine, so that missing files are the renter's doing.
  package static func script(updatingRecords: Bool) -> String {
    let quoted = patterns.flatMap(\.patterns).map { "'\($0)'" }.joined(separator: " ")
    return """
      PATH=$PATH:/usr/bin:/bin
      cd /workspace || exit
      [ ! -e \(KeptDisk.marker) ] || echo kept
      for file in \(RestoreMarker.pattern) /\(RestoreMarker.pattern); do [ ! -e "$file" ] || echo "marker ${file#/}"; done
      \(DownloadRecords.functions)
      \(updatingRecords ? updateRecords : "")
      \(listFiles)
      if [ -d \(KeptDisk.ownFilesPath) ]; then echo own; cd \(KeptDisk.ownFilesPath); fi
      for pattern in \(quoted); do
        for path in $pattern; do
          [ ! -e "$path" ] || du -sk "$path" | while read -r size rest; do echo "size $size $pattern"; done
        done
      done
      if [ -d \(uvCache) ]; then
        links=$(find . -path ./\(uvCache) -prune -o -lname '*/\(uvCache)/*' -print) && [ -z "$links" ] || echo linked
      fi
      true
      """
  }

  /// rsync's patterns for what a save leaves out.
  ///
  /// - Parameter saved: the kinds that the owner wants to have saved.
  package func exclusions(saving saved: [LeftOutDocument.Kind]) -> [String] {
    let patterns = leftOutPatterns(saving: saved).flatMap(\.patterns)
    let listed = listedSizes.filter { !saved.contains($0.key) }.values.flatMap(\.keys).sorted()
    return (patterns + listed).map { "/" + $0 }
  }

  /// What the machine names itself.
  private var listedSizes: [LeftOutDocument.Kind: [String: Int64]] {
    [.downloads: bytesByDownload, .ignored: bytesByIgnoredPattern]
  }

  /// What the machine has of that.
  package func leftOut(saving saved: [LeftOutDocument.Kind]) -> [LeftOutDocument] {
    leftOutPatterns(saving: saved).compactMap { kind, patterns in
      var sizes = patterns.compactMap { pattern in bytesByPattern[pattern].map { (path: pattern, bytes: $0) } }
      sizes += listedSizes[kind, default: [:]].sorted { $0.key < $1.key }.map { (path: $0.key, bytes: $0.value) }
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
