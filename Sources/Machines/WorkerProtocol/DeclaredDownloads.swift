/// Where a machine notes the files that it has downloaded for a task or a template, so that saves can leave them out.
public enum DeclaredDownloads {
  /// The folder in `/workspace` with the unfinished files, and with a record of each finished one.
  public static let folder: String = ".p2pnode-downloads"

  /// Prints `download BYTES PATH` for each file that is still as it was downloaded. It runs in `/workspace`.
  public static let listing: String = """
    for record in \(folder)/*.done; do
      [ -f "$record" ] && read -r bytes time source path < "$record" || continue
      [ "$(stat -c '%s %Y' "./$path" 2> /dev/null)" != "$bytes $time" ] || echo "download $bytes $path"
    done
    """

  /// Whether a path stays below `/workspace`, and has no character that rsync would take for a pattern.
  public static func isAllowed(path: String) -> Bool {
    let names = path.split(separator: "/", omittingEmptySubsequences: false)
    let hasPlainNames = names.allSatisfy { name in
      let isPadded = name.first == " " || name.last == " "
      return !["", ".", ".."].contains(name) && !isPadded && name.utf8.count <= 255
    }
    let hasPlainCharacters = path.allSatisfy { $0.isLetter || $0.isNumber || " /._-+=,@()".contains($0) }
    return hasPlainNames && hasPlainCharacters && !path.hasPrefix(".p2pnode-") && path.utf8.count <= 1000
  }
}
