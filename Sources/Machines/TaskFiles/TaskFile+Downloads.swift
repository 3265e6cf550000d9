import Foundation
import WorkerProtocol
import Yams

/// A file that the machine fetches before its setup.
package struct Download: Hashable, Sendable {
  package let url: String
  /// Relative to `/workspace`.
  package let path: String
  /// In lowercase hexadecimal; nil if the task states none.
  package let sha256: String?
}

/// The section `downloads` of a task.
extension TaskFile {
  private static let maximumDownloads: Int = 100

  mutating func readDownloads(_ node: Node) throws -> [Download] {
    guard let entries = node.sequence, entries.count <= Self.maximumDownloads else {
      throw refusal(node, "downloads", allowed: "a list of up to \(Self.maximumDownloads) sections with url and to")
    }
    var all: [Download] = []
    for entry in entries {
      let download = try readDownload(entry)
      let names = download.path.split(separator: "/")
      let clashes = all.contains { other in zip(other.path.split(separator: "/"), names).allSatisfy(==) }
      guard !clashes else { throw TaskFileError("two downloads go to \(download.path), or one is inside the other") }
      all.append(download)
    }
    return all
  }

  private mutating func readDownload(_ node: Node) throws -> Download {
    let fields = node.mapping == nil ? [:] : try section(node, "a download", known: ["url", "to", "sha256"])
    guard let source = fields["url"], let target = fields["to"] else {
      throw refusal(node, "a download", allowed: "a section with url and to")
    }
    let url = try value(source, "url", allowed: "an http or https address without spaces") { text in
      text.wholeMatch(of: /https?:\/\/[A-Za-z0-9\[][!-~]{0,2000}/) == nil ? nil : text
    }
    guard !url.contains(/\$[{A-Z]/) else { throw refusal(source, "url", allowed: "an address without variables") }
    let allowed =
      "a file below /workspace, or a folder that ends with / if the URL names the file. "
      + "Names can have letters, digits, spaces and . _ - + = , @ ( )"
    let path = try value(target, "to", allowed: allowed) { Self.path(of: url, in: $0) }
    let hash = try fields["sha256"].map { node in
      try value(node, "sha256", allowed: "64 hexadecimal digits") { text in
        text.wholeMatch(of: /[0-9a-fA-F]{64}/) == nil ? nil : text.lowercased()
      }
    }
    return Download(url: url, path: path, sha256: hash)
  }

  private static func path(of url: String, in target: String) -> String? {
    var path = target.replacing(/^(\/workspace|~|\.)\//, with: "")
    if target.hasSuffix("/") {
      let parts = url.prefix { $0 != "?" && $0 != "#" }.split(separator: "/", omittingEmptySubsequences: false)
      // The first three are the scheme, an empty part and the host.
      guard let name = parts.dropFirst(3).last?.removingPercentEncoding, !name.contains("/") else { return nil }
      path += name
    }
    return DeclaredDownloads.isAllowed(path: path) ? path : nil
  }
}
