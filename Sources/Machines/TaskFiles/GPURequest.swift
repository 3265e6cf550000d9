import Foundation

/// A number of GPUs with or without a model: `8`, `H100` or `H100:8`. A fraction of a GPU is rounded up.
package struct GPURequest {
  private static let maximumCount = 4096.0

  package let model: String?
  package let count: Int64

  /// - Parameter name: where the text is from, for the error.
  package init(_ text: String, name: String) throws {
    // `2x4090` and `2 x 4090` are how marketplaces write it.
    let written = text.wholeMatch(of: /([0-9]{1,2}) *[x×] *(.+)/).map { "\($0.2):\($0.1)" } ?? text
    var parts = written.split(separator: ":").map { $0.trimmingCharacters(in: .whitespaces) }
    // No machine has a thousand GPUs, so `--gpus 4090` names a model.
    let isBareCount = name.hasPrefix("--") && text.wholeMatch(of: /[0-9]{4}/) == nil
    let number = parts.count > 1 || isBareCount ? parts.last.flatMap(Double.init) : nil
    if number != nil { parts.removeLast() }
    guard number ?? 1 > 0, number ?? 1 <= Self.maximumCount, number != nil || !parts.isEmpty else {
      throw TaskFileError(name, is: text, allowed: "1 to 4096 GPUs, with or without a model, such as H100:8")
    }
    model = parts.isEmpty ? nil : parts.joined(separator: ":")
    count = Int64((number ?? 1).rounded(.up))
  }
}
