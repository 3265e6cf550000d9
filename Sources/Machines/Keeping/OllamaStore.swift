/// Ollama's models, where those that the renter has made share one folder of blobs with those that were pulled.
///
/// `ollama create` ends a manifest with a line break. `ollama pull` stores it as the registry sent it, which is without
/// one. A manifest that cannot be told that way counts as the renter's.
struct OllamaStore: Sendable {
  static let path: String = ".ollama/models"

  /// Prints a line for each blob, and one for each manifest with its digests.
  static let script: String = """
    if [ -d \(path)/manifests ]; then
      for blob in \(path)/blobs/*; do du -k "$blob" 2> /dev/null | while read -r size rest; do echo "blob $size $blob"; done; done
      find \(path)/manifests -type f | while read -r manifest; do
        if [ -n "$(tail -c 1 "$manifest")" ]; then origin=pulled; else origin=made; fi
        echo "$origin $manifest" $(grep -o 'sha256:[0-9a-f]*' "$manifest")
      done
    fi
    """

  private var pulledManifests: [String] = []
  private var pulledBlobs: Set<String> = []
  private var madeBlobs: Set<String> = []
  private var bytesByBlob: [String: Int64] = [:]

  mutating func addBlob(at path: String, bytes: Int64) {
    if Self.isPlain(path) { bytesByBlob[path] = bytes }
  }

  mutating func addManifest(at path: String, digests: ArraySlice<String>, isPulled: Bool) {
    let blobs = digests.map { "\(Self.path)/blobs/\($0.replacing(":", with: "-"))" }
    guard isPulled, Self.isPlain(path) else { return madeBlobs.formUnion(blobs) }
    pulledManifests.append(path)
    pulledBlobs.formUnion(blobs)
  }

  /// The files that only pulled models need.
  var pulledPaths: [String] { pulledManifests + unneededBlobs }
  var pulledBytes: Int64 { unneededBlobs.compactMap { bytesByBlob[$0] }.reduce(0) { min($0 + $1, 1 << 50) } }

  /// Downloads that are under way count too.
  private var unneededBlobs: [String] {
    bytesByBlob.keys.filter { (pulledBlobs.contains($0) && !madeBlobs.contains($0)) || $0.contains("-partial") }
      .sorted()
  }

  /// Whether a path is in the store, and means nothing else to rsync or a shell.
  private static func isPlain(_ text: String) -> Bool {
    text.hasPrefix(path + "/") && !text.contains("..") && text.wholeMatch(of: /[A-Za-z0-9._:\/-]{1,300}/) != nil
  }
}
