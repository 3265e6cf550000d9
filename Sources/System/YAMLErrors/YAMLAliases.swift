/// Bounds the work that a YAML file can cause. A few lines of aliases (`*name`) can stand for gigabytes.
public enum YAMLAliases {
  private static let maximumCount: Int = 24
  private static let maximumExpandedBytes: Int = 1 << 26

  /// What is wrong with a text, as a phrase that begins with "has"; nil if it can be parsed.
  ///
  /// It counts each `*name` that has an `&name`, in comments too: telling those apart takes the parser that this protects.
  public static func excess(in yaml: String) -> String? {
    let anchors = Set(names(after: "&", in: yaml))
    let count = names(after: "*", in: yaml).count(where: anchors.contains)
    // At worst, every three aliases triple the document.
    var limit = 0
    var expandedBytes = yaml.utf8.count * 3
    while limit < maximumCount, expandedBytes <= maximumExpandedBytes {
      limit += 3
      expandedBytes *= 3
    }
    return count <= limit ? nil : "has \(count) YAML aliases (*name); allowed: at most \(limit) in a file of its size"
  }

  private static func names(after sign: Unicode.Scalar, in yaml: String) -> [[UInt8]] {
    let pieces = yaml.utf8.split(separator: UInt8(ascii: sign), omittingEmptySubsequences: false).dropFirst()
    return pieces.map { Array($0.prefix(while: isInName)) }.filter { !$0.isEmpty }
  }

  private static func isInName(_ byte: UInt8) -> Bool {
    let character = Character(Unicode.Scalar(byte))
    return character.isASCII && (character.isLetter || character.isNumber || character == "-" || character == "_")
  }
}
