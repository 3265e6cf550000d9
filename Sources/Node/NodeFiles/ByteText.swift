/// Sizes of data for people.
package enum ByteText {
  /// Rounded up, in MB or GB.
  package static func format(_ bytes: Int64) -> String {
    let megabytes = (bytes + 999_999) / 1_000_000
    return megabytes < 10_000 ? "\(megabytes) MB" : "\((megabytes + 999) / 1000) GB"
  }
}
