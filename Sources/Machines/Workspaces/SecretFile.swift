import Files
import Foundation
import SystemPackage

/// The rule for which files are secrets, which no provider gets unless the renter asks for that.
///
/// The team's client has the same rule in `secret_files.py`. Both are tested with `Tests/Fixtures/secrets.json`.
package enum SecretFile {
  /// The names of files in which programs keep logins, or the commands that were typed.
  private static let loginNames: Set<Substring> = [
    ".bash_history", ".boto", ".claude.json", ".envrc", ".git-credentials", ".modal.toml", ".netrc", ".npmrc",
    ".pgpass", ".pypirc", ".python_history", ".s3cfg", ".vault-token", ".zsh_history", "_netrc", "kaggle.json",
    "rclone.conf",
  ]
  /// The same for files and folders that are known by their place.
  private static let loginPaths: [[Substring]] = [
    ".aws", ".azure", ".cache/huggingface/stored_tokens", ".cache/huggingface/token", ".claude/.credentials.json",
    ".codex/auth.json", ".config/gcloud", ".config/gh/hosts.yml", ".docker/config.json", ".gnupg",
    ".huggingface/token", ".kube/config", ".streamlit/secrets.toml",
  ].map { $0.split(separator: "/") }
  /// Marks a file of variables that has no real values, as in `.env.example`.
  private static let sampleWords: Set<Substring> = ["dist", "example", "sample", "template"]
  /// Packages ship keys for their tests, and break without them.
  private static let packageFolders: Set<Substring> = ["dist-packages", "node_modules", "site-packages"]
  /// Downloads and models are written through private temporary files, so their modes say nothing.
  private static let downloadFolders: [String] = [".cache/", ".ollama/models/"]
  /// Larger files are judged only by their names.
  package static let largestBytes: Int = 16_384

  /// - Parameters:
  ///   - name: the file's path within `folder`.
  ///   - isHome: whether that is a home directory, whose private settings count too.
  package static func isSecret(_ name: String, in folder: String, isHome: Bool = false) -> Bool {
    let parts = name.split(separator: "/")
    guard let last = parts.last, packageFolders.isDisjoint(with: parts) else { return false }
    let hasHiddenPart = parts.contains { $0.hasPrefix(".") }
    if loginNames.contains(last) || holdsVariables(last) { return true }
    if hasHiddenPart, loginPaths.contains(where: { parts.contains($0) }) { return true }

    let path = "\(folder)/\(name)"
    guard !downloadFolders.contains(where: name.hasPrefix), let status = Stat(ofEntry: path),
      status.type == .regular, (1...largestBytes).contains(Int(status.size))
    else { return false }
    if isHome, name.hasPrefix("."), status.permissions.rawValue & 0o077 == 0 { return true }
    // A file that cannot be read cannot be sent either.
    guard let content = try? WholeFile.read(path, limit: largestBytes) else { return false }
    let text = String(decoding: content, as: UTF8.self)
    return hasPrivateKey(text) || (parts.suffix(2) == [".git", "config"] && hasLoginInURL(text))
  }

  /// Whether a text has a key in the format of OpenSSH, PEM, PGP or PuTTY, also inside of JSON.
  package static func hasPrivateKey(_ text: String) -> Bool {
    if text.hasPrefix("PuTTY-User-Key-File-") { return true }
    // The plain search is much faster, and rules out nearly every file.
    return strstr(text, "PRIVATE KEY") != nil
      && text.contains(/-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\[rn])[\s\S]{0,200}?[A-Za-z0-9+\/]{40}/)
  }

  /// Such as `.env`, `.env.local`, `.env-prod`, `prod.env` and an editor's `.env~`.
  private static func holdsVariables(_ name: Substring) -> Bool {
    let lowercased = name.lowercased()
    let words = lowercased.split { !$0.isLetter }
    let isNamedSo = lowercased.hasSuffix(".env") || (lowercased.hasPrefix(".env") && words.first == "env")
    return isNamedSo && sampleWords.isDisjoint(with: words)
  }

  /// A password, or a token in the place of the user's name.
  private static func hasLoginInURL(_ text: String) -> Bool {
    text.contains(/https?:\/\/(?:[^\/@\s]*:[^\/@\s]+|[^\/@\s]{30,})@/)
  }
}
