import WorkerProtocol
import Yams

/// The section `downloads` of a task.
extension TaskFile {
  private static let maximumDownloads: Int = 100

  mutating func readDownloads(_ node: Node) throws -> [FileDownload] {
    guard let entries = node.sequence, entries.count <= Self.maximumDownloads else {
      throw refusal(node, "downloads", allowed: "a list of up to \(Self.maximumDownloads) sections with url and to")
    }
    var all: [FileDownload] = []
    for entry in entries {
      let download = try readDownload(entry)
      let clashes = all.contains {
        Self.isFile($0.path, atOrAbove: download.path) || Self.isFile(download.path, atOrAbove: $0.path)
      }
      guard !clashes else { throw TaskFileError("two downloads go to \(download.path), or one is inside the other") }
      all.append(download)
    }
    return all
  }

  private static func isFile(_ path: String, atOrAbove other: String) -> Bool {
    !path.hasSuffix("/") && (other + "/").hasPrefix(path + "/")
  }

  private mutating func readDownload(_ node: Node) throws -> FileDownload {
    let fields = node.mapping == nil ? [:] : try section(node, "a download", known: ["url", "to", "sha256"])
    guard let source = fields["url"], let target = fields["to"] else {
      throw refusal(node, "a download", allowed: "a section with url and to")
    }
    let link = try readLink(source)
    let hash = try value(of: "sha256", in: fields, allowed: "64 hexadecimal digits") { text in
      text.wholeMatch(of: /[0-9a-fA-F]{64}/) == nil ? nil : text.lowercased()
    }
    return try value(target, "to", allowed: FileDownload.allowedTargets + ", and a folder ends with /") {
      FileDownload(from: link, to: $0, sha256: hash)
    }
  }

  private func readLink(_ node: Node) throws -> DownloadLink {
    func problem(_ cause: String) -> TaskFileError {
      TaskFileError("url\(node.mark.map { " in line \($0.line)" } ?? ""): \(cause)")
    }
    let typed = try text(node, "url")
    let link: DownloadLink
    do { link = try DownloadLink(typed) } catch { throw problem(error.description) }
    if let site = link.site, link.token != nil {
      throw problem("remove the token from the link, and pass it with --env \(site.tokenVariable)")
    }
    guard !typed.contains(/\$[{A-Z]/) else { throw refusal(node, "url", allowed: "an address without variables") }
    guard !link.lacksVersion else { throw problem("the link names no version. Copy that of the Download button") }
    return link
  }
}
