import Foundation

/// A link as people copy it, turned into the address of its file.
package struct DownloadLink: Hashable, Sendable {
  /// Why a link cannot be used. It never quotes the link, which may hold a token.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  /// A site whose downloads can need an account.
  package enum Site: CaseIterable, Sendable {
    case huggingFace, civitai

    package var host: String { self == .huggingFace ? "huggingface.co" : "civitai.com" }
    package var tokenVariable: String { self == .huggingFace ? "HF_TOKEN" : "CIVITAI_TOKEN" }

    /// What a token alone does not settle.
    var condition: String {
      self == .huggingFace
        ? "A gated model also needs its licence accepted on its page" : "Early access has to be bought on its page"
    }
  }

  /// Where Civitai lists a model's versions, the latest first.
  static let civitaiModels: String = "https://civitai.com/api/v1/models/"
  static let civitaiFiles: String = "https://civitai.com/api/download/models/"
  private static let maximumBytes: Int = 2000

  package private(set) var url: String
  package private(set) var site: Site?
  /// The token that the link had, which ``url`` no longer has.
  package private(set) var token: String?
  /// False if it has a login or a query, which may be secret or may expire.
  package private(set) var isLasting: Bool = true

  package init(_ text: String) throws(Refusal) {
    let trimmed = text.trimmingCharacters(in: .whitespacesAndNewlines.union(CharacterSet(charactersIn: "<>\"")))
    let hasScheme = trimmed.contains("://") || !trimmed.contains(/^(www\.)?(huggingface|hf|civitai|github)\./)
    url = String(((hasScheme ? "" : "https://") + trimmed).prefix { $0 != "#" })
    guard url.utf8.count <= Self.maximumBytes, url.wholeMatch(of: /[!-~]+/) != nil,
      let parts = url.wholeMatch(of: /https?:\/\/([A-Za-z0-9\[][^\/?]*)(\/[^?]*)?(?:\?(.*))?/)
    else {
      throw Refusal(
        description: "the link must be an http or https address without spaces, of up to \(Self.maximumBytes) bytes")
    }
    let path = String(parts.2 ?? "/")
    let query = (parts.3 ?? "").split(separator: "&")
    switch parts.1.lowercased().trimmingPrefix("www.") {
    case "huggingface.co", "hf.co": try readHuggingFace(path, query)
    case "civitai.com", "civitai.green", "civitai.red": try readCivitai(path, query)
    case "github.com": try readGitHub(path)
    default: isLasting = query.isEmpty && !parts.1.contains("@")
    }
  }

  /// Nil if only the server knows it.
  package var fileName: String? {
    let name = url.prefix { $0 != "?" }.firstMatch(of: /[^\/]\/([^\/]+\.[^\/.]+)$/)?.1.removingPercentEncoding
    return name?.contains("/") == false ? name : nil
  }

  /// Whether it leads to whichever version is the latest.
  package var lacksVersion: Bool { url.hasPrefix(Self.civitaiModels) }

  private mutating func readHuggingFace(_ path: String, _ query: [Substring]) throws(Refusal) {
    site = .huggingFace
    token = Self.value(of: "token", in: query)
    let page = path.wholeMatch(of: /((?:\/datasets|\/spaces)?\/[^\/]+(?:\/[^\/]+)?)(?:\/tree\/([^\/]+).*|\/)?/)
    if let file = path.wholeMatch(of: /((?:\/[^\/]+){1,3}?)\/(?:blob|raw|resolve)\/(.+)/) {
      url = "https://huggingface.co\(file.1)/resolve/\(file.2)"
    } else if let page, let name = Self.value(of: "show_file_info", in: query) {
      url = "https://huggingface.co\(page.1)/resolve/\(page.2 ?? "main")/\(name.replacing("%2F", with: "/"))"
    } else if page != nil, !path.hasPrefix("/api/") {
      throw Refusal(description: "the link is a repository's page. Open its tab Files, and copy the link of one file")
    }
  }

  private mutating func readCivitai(_ path: String, _ query: [Substring]) throws(Refusal) {
    site = .civitai
    token = Self.value(of: "token", in: query)
    if let file = path.wholeMatch(of: /\/api\/download\/models\/([0-9]+)\/?/) {
      let variant = query.filter { !$0.hasPrefix("token=") }.joined(separator: "&")
      url = Self.civitaiFiles + file.1 + (variant.isEmpty ? "" : "?\(variant)")
    } else if let model = path.prefixMatch(of: /\/models\/([0-9]+)/) {
      url = Self.value(of: "modelVersionId", in: query).map { Self.civitaiFiles + $0 } ?? Self.civitaiModels + model.1
    } else if !path.hasPrefix("/api/") {
      throw Refusal(description: "the link is not a model's page. Copy the link of the model's Download button")
    }
  }

  /// Under `raw`, GitHub also serves what Git LFS holds.
  private mutating func readGitHub(_ path: String) throws(Refusal) {
    if let file = path.wholeMatch(of: /(\/[^\/]+\/[^\/]+)\/blob\/(.+)/) {
      url = "https://github.com\(file.1)/raw/\(file.2)"
    } else if path.wholeMatch(of: /\/[^\/]+\/[^\/]+(\/tree\/.*|\/releases(\/latest|\/tag\/.*)?)?\/?/) != nil {
      throw Refusal(
        description: "the link is a page of a repository. Copy the link of one file, or of a release's asset")
    }
  }

  private static func value(of name: String, in query: [Substring]) -> String? {
    query.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
  }
}
