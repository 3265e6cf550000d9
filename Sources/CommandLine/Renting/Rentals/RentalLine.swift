import NodeAPI
import TaskFiles

/// The words of `rent` that are no options: a GPU, and a command after `--`.
///
/// Scripts also write the GPU after `--`. What looks like one counts as one, so that a typo in it is refused, instead of
/// being run on whichever machine is cheapest.
struct RentalLine: Equatable {
  let gpu: String?
  let command: String?

  /// - Parameter terminatedCount: how many of the words stood after `--`.
  init(_ words: [String], terminatedCount: Int, hasPorts: Bool, classes: [NetworkDocument.GPUClassDocument]) {
    let terminated = Array(words.suffix(terminatedCount))
    let whole = words.joined(separator: " ")
    let model = (try? GPURequest(whole, name: ""))?.model ?? ""
    let namesGPU = !AcceleratorName(String(model.prefix { $0 != "," })).matches(among: classes).isEmpty
    let looksLikeGPU = terminated.first?.lowercased().prefixMatch(of: /[a-z]{0,2}[0-9]{2}|[0-9] ?x|[rg]tx/) != nil
    let isCommand = hasPorts || !(namesGPU || looksLikeGPU)
    let gpuWords = isCommand ? words.dropLast(terminatedCount) : words
    gpu = gpuWords.isEmpty ? nil : gpuWords.joined(separator: " ")
    command = isCommand ? terminated.shellLine : nil
  }
}
