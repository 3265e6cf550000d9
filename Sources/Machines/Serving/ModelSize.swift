import Jobs
import NodeAPI

/// How large a model's weights are, as far as its name says.
package struct ModelSize: Equatable, Sendable {
  private static let gigabyte: Int64 = 1_000_000_000

  package let gigabytes: Int64

  /// Nil unless the name has a number of parameters, as `Llama-3.1-8B` and `Mixtral-8x7B` do.
  package init?(ofModel model: String) {
    let name = model.split(separator: "/").last?.lowercased() ?? ""
    let count = /(?:^|[-_])(?:([0-9]{1,3})x)?([0-9]{1,4}(?:\.[0-9]+)?)b(?:$|[-_])/
    guard let match = name.firstMatch(of: count), let billions = Double(match.2) else { return nil }
    let experts = match.1.flatMap { Double($0) } ?? 1
    gigabytes = Int64((experts * billions * Self.bytesPerParameter(in: name)).rounded(.up))
  }

  /// Quantized models keep their embeddings and scales at a higher precision.
  private static func bytesPerParameter(in name: String) -> Double {
    if name.contains(/fp8|int8|w8a|8-?bit/) { return 1.1 }
    return name.contains(/awq|gptq|int4|fp4|w4a|4-?bit|gpt-oss/) ? 0.58 : 2
  }

  /// With room for a rounded name, the downloader's cache and compiled kernels.
  package var diskBytes: Int64 { (gigabytes + gigabytes / 4 + 10) * Self.gigabyte }

  /// The machines of a kind whose GPUs can hold the model, each class with the fewest GPUs that will do.
  package func machines(
    like kind: JobTask.Resources, mayAddGPUs: Bool, among classes: [NetworkDocument.GPUClassDocument]
  ) -> [JobTask.Resources] {
    // vLLM divides the attention heads evenly among the GPUs.
    let counts: [Int64] = mayAddGPUs ? [1, 2, 4, 8] : [kind.gpus]
    let acceptable = classes.filter { kind.gpuClasses.contains($0.id) }
    let byCount = Dictionary(grouping: acceptable) { gpu in counts.first { fits(inMiB: Int64(gpu.vramMib) * $0) } }
    return counts.compactMap { count in
      guard let sufficient = byCount[count] else { return nil }
      var machine = kind
      machine.gpus = count
      machine.gpuClasses = sufficient.map(\.id)
      return machine
    }
  }

  /// Whether the model fits the nine tenths of the GPUs' memory that vLLM takes. Names round the parameters down by up
  /// to a tenth, and vLLM needs 3 GiB for itself and the context.
  private func fits(inMiB memory: Int64) -> Bool {
    let neededBytes = gigabytes * Self.gigabyte / 10 * 11 + (3 << 30)
    return neededBytes <= (memory << 20) / 10 * 9
  }
}
