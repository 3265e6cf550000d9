import Market
import WorkerProtocol

/// The shell commands that fetch a task's downloads. They run in any image, at any provider.
///
/// A file appears under its name only when it is whole and has its hash. One that the renter has put there or changed is
/// never replaced.
package struct DownloadScript {
  private static let requireCurl: String = """
    command -v curl > /dev/null || {
      echo "[installing curl]"
      { apt-get update && apt-get install -y ca-certificates curl || apk add curl; } > /dev/null 2>&1
    } || fail "the image has no curl"
    """

  /// The last response's headers have the file's size.
  private static let reportProgress: String = #"""
    (trap 'kill $!; exit' TERM; while sleep 5 & wait $!; do
      total=$(awk -F '[ /]' '/^HTTP/ { n = r = 0 } /^[Cc]ontent-[Ll]ength/ { n = $2 } /^[Cc]ontent-[Rr]ange/ { r = $NF }
        END { if (r + n) printf " of %d", (r + 0 ? r : n) / 1e6 }' "$part.headers")
      echo "[downloading $path: $(($(size) / 1000000))$total MB]"
    done) 2> /dev/null &
    reporter=$!
    trap 'kill $reporter' EXIT
    """#

  /// With `If-Range`, a server whose file has changed sends all of it, which curl reports with its status 33. Only tries
  /// that get no further than before count as failures.
  private static let transfer: String = #"""
    furthest=0 failures=0
    while :; do
      set --
      tag=$(sed -n 's/^[Ee][Tt]ag: *\(".*"\).*/\1/p' "$part.headers" 2> /dev/null | tail -n 1)
      [ -z "$tag" ] || set -- -H "If-Range: $tag"
      case $url in https://huggingface.co/*) [ -z "$HF_TOKEN" ] || set -- "$@" -H "Authorization: Bearer $HF_TOKEN" ;; esac
      code=$(curl -qfgsSL --proto =http,https -C - -y 60 -Y 1 -w '%{http_code}' -D "$part.headers" -o "$part" "$@" "$url")
      case $?/$code in
        33/* | */416) rm -f "$part" ;;
        0/*) break ;;
        23/*) fail "the disk is full" ;;
        */408 | */429) ;;
        */4??) fail "the server has answered with status $code" ;;
      esac
      if [ "$(size)" -gt $furthest ]; then furthest=$(size) failures=0; else failures=$((failures + 1)); fi
      [ $failures -lt 6 ] || fail "it has failed six times in a row"
      [ $failures -lt 2 ] || sleep $((failures * 5))
    done
    """#

  private let downloads: [Download]
  private let workspace: String

  /// - Parameter workspace: it differs only in tests.
  package init(_ downloads: [Download], workspace: String = "/workspace") {
    self.downloads = downloads
    self.workspace = workspace
  }

  /// It exits at the first file that cannot be fetched.
  package var text: String {
    let calls = downloads.map { download in
      let words = [download.url, download.path, download.sha256 ?? "-"].map(\.shellWord)
      return "p2pnode_download \(words.joined(separator: " ")) || exit"
    }
    return ([function] + calls).joined(separator: "\n")
  }

  private var function: String {
    """
    p2pnode_download() (
    url=$1 path=$2 hash=$3
    fail() { echo "[$path was not downloaded: $1]"; exit 1; }
    key() { echo "$1" | sha256sum | cut -c 1-32; }
    stamp() { stat -c '%s %Y' "./$path"; }
    size() { stat -c %s "$part" 2> /dev/null || echo 0; }
    cd \(workspace.shellWord) && mkdir -p \(DeclaredDownloads.folder) || fail "the disk cannot be written"
    record=\(DeclaredDownloads.folder)/$(key "$path").done
    source=$(key "$url $hash")
    part=\(DeclaredDownloads.folder)/$source
    if [ -e "./$path" ]; then
      case $(cat "$record" 2> /dev/null) in
        "$(stamp) $source "*) exit 0 ;;
        "$(stamp) "*) ;;
        *) echo "[keeping the $path that is there]"; exit 0 ;;
      esac
    fi
    \(Self.requireCurl)
    echo "[downloading $path]"
    \(Self.reportProgress)
    \(Self.transfer)
    if [ "$hash" != - ] && [ "$(sha256sum < "$part" | cut -c 1-64)" != "$hash" ]; then
      rm -f "$part" "$part.headers"
      fail "its SHA-256 is not $hash"
    fi
    mkdir -p "$(dirname "./$path")" && mv -f "$part" "./$path" || fail "its folder cannot be written"
    rm -f "$part.headers"
    echo "$(stamp) $source $path" > "$record"
    )
    """
  }
}
