/// Ollama's models. Their manifests are saved like any file, and their weights count as downloads if a registry has them.
///
/// Asking the registry is right under both of Ollama's layouts, also for a model that was copied or made from a pulled one.
enum OllamaStore {
  static let path: String = ".ollama/models"
  /// Smaller blobs are saved. Among them are the manifests that a list of manifests names.
  private static let largeBytes: Int = 1_000_000

  /// Adds a record for each large blob that its model's registry has. It needs ``DownloadRecords/functions``.
  ///
  /// `ollama create` ends a manifest with a line break, so the names of those models are not sent to anybody.
  static let script: String = #"""
    digests() { grep -o 'sha256:[0-9a-f]\{64\}' "$1" | cut -c 8-; }
    note_blob() {
      path=\#(path)/blobs/sha256-$1 url=https://$host/v2/$model/blobs/sha256:$1
      size=$(stat -c %s "$path" 2> /dev/null) && [ "$size" -ge \#(largeBytes) ] || return
      load "$(record)"
      is_intact || {
        has_curl && curl -qfsIL -m 5 --proto =https "$url" | tr -d '\r' | grep -qix "content-length: *$size" &&
          note "$(stamp)" "$1" "$url"
      }
      true
    }
    for manifest in \#(path)/manifests*/*/*/*/*; do
      [ -f "$manifest" ] && [ -n "$(tail -c 1 "$manifest")" ] || continue
      model=${manifest#\#(path)/*/} host=${model%%/*} model=${model#*/} model=${model%/*}
      [ "$host" != ollama.com ] || host=registry.ollama.ai
      for outer in $(digests "$manifest"); do
        note_blob "$outer" || for inner in $(digests "$path" 2> /dev/null); do note_blob "$inner"; done
      done
    done
    """#
}
