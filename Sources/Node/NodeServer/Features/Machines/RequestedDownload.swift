import Market
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// A file that the renter has asked a machine to fetch. That continues when the renter's computer is off.
struct RequestedDownload: Sendable {
  /// Follows the download's messages, with its exit status.
  private static let endMark: String = "exit "
  private static let waitTicks: Int = 20

  private let link: DownloadLink
  private let download: FileDownload
  private let token: String?
  private let shell: MachineShell

  init(_ request: DownloadRequest, _ shell: MachineShell) throws {
    do { link = try DownloadLink(request.link) } catch { throw Problem.badRequest(error.description) }
    let folders = shell.rental.current.setup?.tool?.folders ?? []
    guard let download = FileDownload(from: link, toTyped: request.target, folders: folders) else {
      throw Problem.badRequest(
        "the target is \"\((request.target ?? "").excerpt)\"; allowed: \(FileDownload.allowedTargets)")
    }
    try Self.refuseMisspelling(of: folders, in: request.target ?? "")
    token = request.token ?? link.token
    guard token != "" else { throw Problem.badRequest("the token is empty. If it comes from a variable, set that") }
    guard token == nil || link.site != nil else {
      throw Problem.badRequest("a token is sent only to Hugging Face and Civitai, and the link leads to neither")
    }
    guard token == nil || token?.wholeMatch(of: /[!-~]{1,500}/) != nil else {
      throw Problem.badRequest("the token must have up to 500 characters of ASCII, without spaces")
    }
    self.download = download
    self.shell = shell
  }

  /// The tool would not look in a folder whose name is only nearly right.
  private static func refuseMisspelling(of folders: [String], in target: String) throws {
    let names = folders.compactMap { $0.split(separator: "/").last.map(String.init) }
    guard !target.contains(/[.\/]/), !names.contains(target),
      let question = NearestWord.question(for: target, among: names)
    else { return }
    throw Problem.badRequest("the tool has no folder \(target); \(question) For a new folder, write ./\(target)")
  }

  /// - Parameter starts: whether to start it, unless it is running.
  /// - Throws: if it has failed.
  func advance(starts: Bool) async throws -> DownloadStatusDocument {
    let lines = try await shell.lines(ofScript: script(starts: starts)).suffix(2)
    let message = lines.last { $0.hasPrefix("[") }.map {
      TerminalText.clean(String($0.dropFirst().dropLast().prefix(2000)))
    }
    guard let status = lines.last, status.hasPrefix(Self.endMark) else {
      return DownloadStatusDocument(text: message ?? "starting")
    }
    guard status == Self.endMark + "0", let end = message?.wholeMatch(of: /(downloaded|adopted) (.+)/) else {
      throw Problem.notNow("The download has failed", message ?? "the download was interrupted; repeat it to continue")
    }
    let result = end.1 == "adopted" ? "/workspace/\(end.2) is the same file." : "Downloaded /workspace/\(end.2)."
    return DownloadStatusDocument(text: "\(result) \(outlook)", path: String(end.2))
  }

  private var outlook: String {
    guard let workspace = shell.rental.workspace, workspace.state != .stopped else { return "No workspace saves it." }
    guard link.isLasting else { return "Its link may expire, so workspace \(workspace.name) saves the file itself." }
    let variable = token == nil ? nil : link.site?.tokenVariable
    return "Workspace \(workspace.name) remembers the link, and its next machine fetches the file again."
      + (variable.map { " Rent that one with --env \($0)." } ?? "")
  }

  /// Its log is in memory, where it needs no room on the disk and does not outlast its process's container.
  private func script(starts: Bool) -> String {
    let key: Digest = Blake2b.hash(Array("\(download.url) \(download.path)".utf8))
    let variable = link.site.flatMap { site in token.map { "\(site.tokenVariable)=\($0.shellWord)" } }
    let start = """
      is_running || {
      : > $log
      (
      trap '' HUP
      \(variable ?? "")
      (\(DownloadScript([download], link.isLasting ? .requested : .unrecorded).text))
      echo "\(Self.endMark)$?"
      ) >> $log 2>&1 &
      echo $! > $log.pid
      }
      """
    return """
      log=/dev/shm/p2pnode-download-\(key.short(32))
      is_running() { ! grep -qs '^\(Self.endMark)' $log && kill -0 "$(cat $log.pid)"; } 2> /dev/null
      \(starts ? start : "")
      ticks=0
      while is_running && [ $((ticks += 1)) -le \(Self.waitTicks) ]; do sleep 0.2; done
      is_running || grep -qs '^\(Self.endMark)' $log || { echo "\(Self.endMark)1"; exit; }
      grep -e '^\\[' -e '^\(Self.endMark)' $log | tail -n 2
      """
  }
}
