/// Where a machine notes the files that it has downloaded, so that a workspace saves their sources instead of them.
///
/// A record's first line has the file's size, its time, its SHA-256 and its path, and the second has its address. A size
/// and a time of zero say that the renter has deleted the file, or has another one there.
package enum DownloadRecords {
  /// The folder in `/workspace` with the records and the unfinished files.
  package static let folder: String = ".p2pnode-downloads"
  /// The script that fetches a restored workspace's downloads.
  package static let restoreScript: String = "/workspace/\(folder)/restore"

  /// Shell functions for a script that runs in `/workspace`. They are about the file in `$path`.
  package static let functions: String = """
    key() { echo "$1" | sha256sum | cut -c 1-32; }
    record() { echo "\(folder)/$(key "$path").done"; }
    stamp() { stat -c '%s %Y' "./$path" 2> /dev/null; }
    load() { bytes= known_url=; { read -r bytes time known_hash known_path; read -r known_url; } 2> /dev/null < "$1"; }
    is_intact() { [ "$(stamp)" = "$bytes $time" ]; }
    note() { printf '%s %s %s\\n%s\\n' "$1" "$2" "$path" "$3" > "$(record)"; }
    has_curl() {
      command -v curl > /dev/null ||
        { apt-get update && apt-get install -y ca-certificates curl || apk add curl; } > /dev/null 2>&1 < /dev/null
    }
    """
}
