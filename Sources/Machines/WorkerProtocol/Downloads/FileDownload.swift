/// A file that a machine fetches by itself, so that it never crosses the renter's line.
public struct FileDownload: Codable, Hashable, Sendable {
  /// Where it comes from.
  public let url: String
  /// Where it goes, relative to `/workspace`. After a folder that ends in a slash, the server names the file.
  public let path: String
  /// Its SHA-256 in lowercase hexadecimal; nil if that is not known.
  public let sha256: String?

  /// A download whose address and path have been checked.
  public init(url: String, path: String, sha256: String? = nil) {
    self.url = url
    self.path = path
    self.sha256 = sha256
  }
}

extension FileDownload {
  package static let allowedTargets: String =
    "a file or a folder below /workspace. Names can have letters, digits, spaces and . _ - + = , @ ( )"

  /// Nil unless the target is allowed.
  ///
  /// - Parameter target: a file, or a folder that ends in a slash.
  package init?(from link: DownloadLink, to target: String, sha256: String? = nil) {
    var path = target.replacing(/^(\/workspace|~|\.)\//, with: "")
    // Any other name is left to the machine, which replaces what is not allowed in it.
    if target.hasSuffix("/"), let name = link.fileName, Self.isAllowed(path: path + name) { path += name }
    let isFolder = path.isEmpty || path.hasSuffix("/")
    guard !target.isEmpty, Self.isAllowed(path: isFolder ? path + "file" : path) else { return nil }
    self.init(url: link.url, path: path.isEmpty ? "./" : path, sha256: sha256)
  }

  /// Nil unless the target is allowed.
  ///
  /// - Parameters:
  ///   - typed: a path below `/workspace`, which may begin with the last name of one of the folders instead. Without an
  ///     extension it is a folder. Nil takes the folder that the link names, or else the first.
  ///   - folders: where the lease's tool looks for models.
  package init?(from link: DownloadLink, toTyped typed: String?, folders: [String]) {
    func lastName(_ folder: String) -> Substring { folder.split(separator: "/").last ?? "" }
    guard let typed else {
      let folder = folders.first { link.url.contains("/\(lastName($0))/") } ?? folders.first ?? "models"
      self.init(from: link, to: folder + "/")
      return
    }
    let firstName = typed.prefix { $0 != "/" }
    let path = folders.first { lastName($0) == firstName }.map { $0 + typed.dropFirst(firstName.count) } ?? typed
    let isFile = path.contains(/[^\/]\.[A-Za-z][A-Za-z0-9]*$/)
    self.init(from: link, to: isFile || path.hasSuffix("/") ? path : path + "/")
  }

  /// Whether a path stays below `/workspace`, and has no character that rsync would take for a pattern.
  package static func isAllowed(path: String) -> Bool {
    let names = path.split(separator: "/", omittingEmptySubsequences: false)
    let hasPlainNames = names.allSatisfy { name in
      let isPadded = name.first == " " || name.last == " "
      return !["", ".", ".."].contains(name) && !isPadded && name.utf8.count <= 255
    }
    let hasPlainCharacters = path.unicodeScalars.allSatisfy { scalar in
      guard !scalar.isASCII else {
        return Character(scalar).isLetter || "0123456789 /._-+=,@()".unicodeScalars.contains(scalar)
      }
      return ![.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
        && scalar != "\u{FFFD}"
    }
    return hasPlainNames && hasPlainCharacters && !path.hasPrefix(".p2pnode-") && path.utf8.count <= 1000
  }
}
