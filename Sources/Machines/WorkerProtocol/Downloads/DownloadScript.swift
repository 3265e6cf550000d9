import Market

/// The shell commands that fetch files. They run in any image, at any provider.
///
/// A file appears under its name only when it is whole and has its hash. One that the renter has put there is never
/// replaced. If it equals the download, it counts as downloaded from then on.
package struct DownloadScript {
  /// Who wants the files, which decides what happens when one fails or its name is taken.
  package enum Reason: String, Sendable {
    /// A task or a template. It stops at the first failure, and replaces its earlier downloads.
    case declared
    /// A restored workspace. It continues after a failure, and fetches nothing that the renter has deleted since.
    case remembered
    /// The renter, now.
    case requested
    /// The same, from a link that may not last. Without a record, the file is saved like any other.
    case unrecorded
  }

  /// The longest pause that a rate limit gets. Hugging Face counts in windows of five minutes.
  private static let longestWaitSeconds: Int = 900

  /// The headers are those of the last response. `HTTP` stands for its status.
  private static let helpers: String = #"""
    size() { stat -c %s "$part" 2> /dev/null || echo 0; }
    header() {
      awk -v name="$1:" '{ sub(/\r$/, "") } /^HTTP/ { value = name == "HTTP:" ? $2 : "" }
        tolower($1) == name { sub(/^[^:]*: */, ""); value = $0 } END { print value }' "$part.headers" 2> /dev/null
    }
    digest() { sha256sum < "$1" | cut -c 1-64; }
    discard() { rm -f "$part" "$part.headers" "$part.version"; }
    get() { curl -qfgsSL --proto =http,https -y 60 -Y 1 ${token:+-H "Authorization: Bearer $token"} "$@"; }
    finish() { [ $reason = unrecorded ] || note "$(stamp)" "$1" "$url"; echo "[$2 $path]"; exit 0; }
    keep() {
      case $reason in requested | unrecorded) fail "another file has that name. Delete it, or choose another name" ;; esac
      note "0 0" - ""
      echo "[keeping the $path that is there]"
      exit 0
    }
    fail() {
      echo "[$path was not downloaded: $1]"
      [ $reason = declared ] && [ -f "./$path" ] && [ -z "$replaces" ]
      exit
    }
    """#

  /// curl does not pass a token on when it is redirected to another host.
  private static var chooseToken: String {
    let cases = DownloadLink.Site.allCases.map { site in
      let remedy = "Add a token that has access, or rent with --env \(site.tokenVariable). \(site.condition)"
      return "  https://\(site.host)/*) token=$\(site.tokenVariable) remedy='. \(remedy)' ;;"
    }
    let refused = #"remedy=${token:+", although a token was sent"}$remedy"#
    return (["token= remedy=", "case $url in"] + cases + ["esac", refused]).joined(separator: "\n")
  }

  private static let chooseVersion: String = #"""
    case $url in \#(DownloadLink.civitaiModels)*)
      has_curl || fail "the image has no curl"
      version=$(get "$url" | grep -o '"downloadUrl": *"[^"?]*' | head -n 1)
      [ -n "$version" ] || fail "Civitai lists no file of that model$remedy"
      url=\#(DownloadLink.civitaiFiles)${version##*/} ;;
    esac
    """#

  /// Settles without the network what the records and the stated hash can settle.
  private static let inspectTarget: String = #"""
    case $path in */) for file in \#(DownloadRecords.folder)/*.done; do
      load "$file"
      [ "$known_url" != "$url" ] || [ "$(dirname "$known_path")/" != "$path" ] || path=$known_path
    done ;; esac
    load "$(record)"
    [ $reason != remembered ] || [ -z "$bytes" ] || exit 0
    if [ -f "./$path" ]; then
      if is_intact && [ "$known_url" = "$url" ] && { [ $hash = - ] || [ $hash = "$known_hash" ]; }; then
        [ $reason != declared ] || exit 0
        finish "$known_hash" adopted
      elif [ $hash != - ] && [ "$(digest "./$path")" = $hash ]; then finish $hash adopted
      elif is_intact && [ $reason = declared ]; then replaces=yes
      elif [ $hash != - ] || { [ -n "$bytes" ] && [ $reason = declared ]; }; then keep
      fi
    fi
    """#

  private static let reportProgress: String = #"""
    (trap 'kill $!; exit' TERM; while sleep 5 & wait $!; do
      total=$(header content-range) total=${total#*/} total=${total:-$(header content-length)}
      case $(header HTTP)/$total in
        429/*) continue ;;
        20?/[0-9]*) total=" of $((total / 1000000))" ;;
        *) total= ;;
      esac
      echo "[downloading $path: $(($(size) / 1000000))$total MB]"
    done) 2> /dev/null 9>&- &
    reporter=$!
    trap 'kill $reporter' EXIT
    """#

  /// Object stores ignore `If-Range`, so each answer's version is compared with that of the first. The comparison also
  /// comes first, in case a restart has cut it off. Only tries that get no further than before count as failures.
  private static let transfer: String = #"""
    is_one_version() {
      case $(header HTTP) in 200 | 206) ;; *) return 0 ;; esac
      seen=$(header etag) seen=${seen:-$(header last-modified)}
      [ -e "$part.version" ] || echo "$seen" > "$part.version"
      [ "$seen" = "$(cat "$part.version")" ] || { discard; false; }
    }
    is_one_version
    furthest=0 failures=0
    while :; do
      [ $hash != - ] || [ -n "$(cat "$part.version" 2> /dev/null)" ] || discard
      code=$(get -C - -w '%{http_code}' -D "$part.headers" -o "$part" "$url" 2> "$part.error")
      status=$? pause=
      [ $status != 23 ] || { fitted=$(($(size) / 1000000)); discard; fail "the disk has room for only $fitted MB of it"; }
      is_one_version || status=33
      case $status/$code in
        33/* | */416) discard ;;
        0/*) break ;;
        */401 | */403) fail "the server has refused it with status $code$remedy" ;;
        */429)
          pause=$(header ratelimit | sed -n 's/.*t=\([0-9]*\).*/\1/p') pause=${pause:-$(header retry-after)}
          case $pause in '' | *[!0-9]*) pause=60 ;; esac
          limit="the server limits downloads for another $pause s${remedy:+. A token raises the limit}"
          [ "$pause" -le \#(longestWaitSeconds) ] && [ $failures -lt 5 ] || fail "$limit"
          echo "[waiting for $path: $limit]" ;;
        */408) ;;
        */4??) fail "the server has answered with status $code" ;;
      esac
      if [ "$(size)" -gt $furthest ]; then furthest=$(size) failures=0; else failures=$((failures + 1)); fi
      [ $failures -lt 6 ] || fail "it has failed six times in a row: $(tail -n 1 "$part.error")"
      sleep ${pause:-$((failures < 2 ? 0 : failures * 5))} 9>&-
    done
    """#

  /// A login page comes with status 200. A file that has the stated hash is right, whatever the server calls it.
  private static let checkContent: String = #"""
    found=$(digest "$part")
    start=$(head -c 100 "$part" | tr -cd 'A-Za-z<:' | tr A-Z a-z)
    problem=
    [ $hash = - ] || problem="its SHA-256 is not $hash, so its source has changed"
    case $path in *.htm | *.html) ;; *) case $start/$(header content-type) in
      '<doctypehtml'* | '<html'* | */text/html*) problem="the link leads to a web page, such as a login$remedy" ;;
      versionhttps:gitlfs*) problem="the link leads to a pointer of Git LFS. Use the link of the file's page" ;;
    esac ;; esac
    [ -z "$problem" ] || [ "$found" = $hash ] || { discard; fail "$problem"; }
    """#

  private static let install: String = #"""
    case $path in */)
      name=$(header content-disposition | sed -n -e "s/.*filename\*=[^']*'[^']*'\([^;]*\).*/\1/p;t" \
        -e 's/.*filename="\([^"]*\).*/\1/p;t' -e 's/.*filename=\([^;]*\).*/\1/p')
      name=$(env printf %b "$(echo "${name:-${url%%\?*}}" | sed 's/%\([0-9A-Fa-f]\{2\}\)/\\x\1/g')" 2> /dev/null)
      name=$(printf %s "${name##*/}" | LC_ALL=C tr -c 'A-Za-z0-9 ._+=,@()\200-\377-' _ | sed 's/^[. ]*//; s/ *$//')
      [ -n "$name" ] || { discard; fail "the server does not name the file, so choose a name"; }
      path=${path#./}$name ;;
    esac
    if [ -e "./$path" ] && [ -z "$replaces" ]; then
      discard
      [ "$(digest "./$path")" = "$found" ] || keep
      finish "$found" adopted
    fi
    mkdir -p "$(dirname "./$path")" && mv -f "$part" "./$path" || fail "its folder cannot be written"
    discard
    finish "$found" downloaded
    """#

  private let downloads: [FileDownload]
  private let reason: Reason

  package init(_ downloads: [FileDownload], _ reason: Reason) {
    self.downloads = downloads
    self.reason = reason
  }

  package var text: String {
    let calls = downloads.map { download in
      let words = [download.url, download.path, download.sha256 ?? "-"].map(\.shellWord)
      return "p2pnode_download \(words.joined(separator: " "))" + (reason == .remembered ? "" : " || exit")
    }
    return ([function] + calls).joined(separator: "\n")
  }

  /// The lock lets a start command and the renter ask for the same file at once.
  private var function: String {
    """
    p2pnode_download() (
    url=$1 path=$2 hash=$3 reason=\(reason.rawValue) replaces=
    \(DownloadRecords.functions)
    \(Self.helpers)
    cd /workspace && mkdir -p \(DownloadRecords.folder) || fail "the disk cannot be written"
    \(Self.chooseToken)
    \(Self.chooseVersion)
    part=\(DownloadRecords.folder)/$(key "$url")
    exec 9> "$part.lock"
    flock 9 2> /dev/null
    \(Self.inspectTarget)
    echo "[downloading $path]"
    has_curl || fail "the image has no curl"
    \(Self.reportProgress)
    \(Self.transfer)
    \(Self.checkContent)
    \(Self.install)
    )
    """.replacing(/\n +/, with: "\n")
  }
}
