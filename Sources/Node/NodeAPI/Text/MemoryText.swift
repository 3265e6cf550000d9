import Market

/// Amounts of memory as a person writes them: `80g` and `80000m` in decimal units, as GPUs are sold; `80gib` and
/// `81920mib` in binary units.
public enum MemoryText {
  /// The forms that are allowed, for an error.
  public static let allowed = "an amount such as 80g, 80000m, 80gib or 81920mib"

  private static let bytesPerMebibyte: Int64 = 1 << 20
  private static let units: [(name: String, bytes: Int64)] = [
    ("tib", 1 << 40), ("gib", 1 << 30), ("mib", 1 << 20), ("tb", 1_000_000_000_000), ("gb", 1_000_000_000),
    ("mb", 1_000_000), ("t", 1_000_000_000_000), ("g", 1_000_000_000), ("m", 1_000_000),
  ]

  /// The MiB that `text` means, rounded up; nil unless it is a positive whole number with a unit.
  public static func parse(_ text: some StringProtocol) -> Int64? {
    let text = text.lowercased()
    guard let unit = units.first(where: { text.hasSuffix($0.name) }) else { return nil }
    let digits = text.dropLast(unit.name.count)
    guard
      digits.isDigits, let count = Int64(digits), count > 0
    else { return nil }
    let (bytes, overflow) = count.multipliedReportingOverflow(by: unit.bytes)
    return overflow ? nil : mebibytes(bytes: bytes)
  }

  /// The MiB that hold this many bytes.
  public static func mebibytes(bytes: Int64) -> Int64 {
    bytes / bytesPerMebibyte + (bytes % bytesPerMebibyte == 0 ? 0 : 1)
  }

  /// `80 GB (76294 MiB)` for a whole number of gigabytes, as a person types it, and otherwise `24564 MiB`, as a driver
  /// reports it. In decimal units, a card that is sold with 24 GB would appear to have 25.7.
  public static func format(mebibytes: Int64) -> String {
    let (bytes, overflow) = mebibytes.multipliedReportingOverflow(by: bytesPerMebibyte)
    guard !overflow, bytes >= 0 else { return "\(mebibytes) MiB" }
    let gigabytes = bytes / 1_000_000_000
    let isWhole = Self.mebibytes(bytes: gigabytes * 1_000_000_000) == mebibytes
    return isWhole ? "\(gigabytes) GB (\(mebibytes) MiB)" : "\(mebibytes) MiB"
  }
}
