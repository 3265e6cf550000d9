import Market

/// The one rule that gives a GPU its class, for `devices`, the provider's node and the renter's check.
///
/// A GPU is in a class only if model, interface and memory all agree. A similar product gets no class.
public enum GPUClassMatching {
  /// The id of the class of a GPU, or nil if the market has no class for it.
  ///
  /// - Parameters:
  ///   - name: the driver's name for the board. Like the memory, it may come from a dishonest provider.
  ///   - memoryMiB: the memory that the driver reports.
  /// - Complexity: O(number of classes).
  public static func gpuClass(name: String, memoryMiB: Int64, among classes: [NetworkDocument.GPUClassDocument])
    -> String?
  {
    let gpu = GPUName(name)
    let matches = classes.lazy
      .filter { isSameSize(memoryMiB, as: $0) }
      .map { Comparison(gpu, memoryMiB: memoryMiB, with: $0) }
      .filter { $0.mismatch == nil }
    // A market's custom class keeps its GPUs when the catalogue later gains the same model.
    let custom = Array(matches.filter { $0.gpuClass.id.hasPrefix(GPUCatalogue.customPrefix) })
    let candidates = custom.isEmpty ? Array(matches) : custom
    // The name does not say which interface the board has, and the market distinguishes them.
    guard Set(candidates.map(\.className.interfaces)).count == 1 else { return nil }
    return candidates.min { $0.memoryDistance < $1.memoryDistance }?.gpuClass.id
  }

  /// Tells the owner of a GPU without a class why the nearest class does not fit, and what they can do. The text is safe
  /// to print.
  public static func advice(name: String, memoryMiB: Int64, among classes: [NetworkDocument.GPUClassDocument])
    -> String
  {
    let subject = "\(TerminalText.clean(name.excerpt)) with \(memoryMiB) MiB"
    if let id = gpuClass(name: name, memoryMiB: memoryMiB, among: classes) {
      return "\(subject) is in the class \(id)."
    }
    let gpu = GPUName(name)
    var sentences = ["\(subject) has no class in this market."]
    let comparisons = classes.map { Comparison(gpu, memoryMiB: memoryMiB, with: $0) }
    if let nearest = comparisons.min(by: { $0.distance.lexicographicallyPrecedes($1.distance) }) {
      sentences.append("The nearest class, \(nearest.gpuClass.id), \(TerminalText.clean(nearest.explanation)).")
    }
    sentences.append(remedy(for: gpu))
    return sentences.joined(separator: " ")
  }

  private static func remedy(for gpu: GPUName) -> String {
    if gpu.isMIGInstance { return "To sell the whole GPU, turn MIG off with `nvidia-smi -mig 0`." }
    if gpu.isVirtualGPU { return "To sell the whole GPU, pass it through to this machine instead of using vGPU." }
    return "To sell it, join or start a market whose network file has a class for it. "
      + "In a market that uses the GPU catalogue, a software update may add one."
  }

  /// Allows a tenth more or less, because error correction takes about a sixteenth of some boards' memory.
  private static func isSameSize(_ memoryMiB: Int64, as gpuClass: NetworkDocument.GPUClassDocument) -> Bool {
    memoryMiB > 0 && abs(Int128(memoryMiB) - Int128(gpuClass.vramMib)) * 10 <= Int128(gpuClass.vramMib)
  }

  /// What keeps a GPU out of a class, from the smallest difference to the largest.
  private enum Mismatch: Int {
    case memory, interface, model
  }

  /// A GPU beside one class.
  private struct Comparison {
    /// The driver names the interface of these models only if it is not SXM.
    private static let sxmByDefault: Set<[String]> = [
      ["h20"], ["h100"], ["h200"], ["h800"], ["b100"], ["b200"], ["b300"],
    ]
    /// These models come with several interfaces, and the driver always says which.
    private static let interfaceRequired: Set<[String]> = [["p100"], ["v100"], ["a100"], ["a800"]]

    let gpuClass: NetworkDocument.GPUClassDocument
    let className: GPUName
    private let gpu: GPUName
    private let memoryMiB: Int64
    /// The model's words in both names.
    private let gpuModel: [String]
    private let classModel: [String]

    init(_ gpu: GPUName, memoryMiB: Int64, with gpuClass: NetworkDocument.GPUClassDocument) {
      self.gpu = gpu
      self.memoryMiB = memoryMiB
      self.gpuClass = gpuClass
      className = GPUName("\(gpuClass.vendor) \(gpuClass.model) \(gpuClass.interface)")
      // Vendor and interface are free text, such as `Intel` or `PCIe 4.0`, which a driver may or may not repeat.
      let optionalWords = GPUName("\(gpuClass.vendor) \(gpuClass.interface)").model
      gpuModel = gpu.model.filter { !optionalWords.contains($0) }
      classModel = className.model.filter { !optionalWords.contains($0) }
    }

    var mismatch: Mismatch? {
      guard isSameModel else { return .model }
      guard isSameInterface else { return .interface }
      return isSameSize(memoryMiB, as: gpuClass) ? nil : .memory
    }

    var memoryDistance: Int128 { abs(Int128(memoryMiB) - Int128(gpuClass.vramMib)) }

    /// Orders classes by how near they are, most significant criterion first.
    var distance: [Int128] {
      let sharedWords = Set(gpuModel).intersection(classModel)
      let sharesNumber = sharedWords.contains { $0.contains(where: \.isNumber) }
      let otherWords = Set(gpuModel).symmetricDifference(classModel)
      return [
        Int128(mismatch?.rawValue ?? -1),
        sharesNumber ? 0 : 1,
        sharesNumber ? Int128(otherWords.count) : 0,
        isSameInterface ? 0 : 1,
        memoryDistance,
      ]
    }

    /// Why the GPU is not in the class, as the predicate of a sentence about the class.
    var explanation: String {
      switch mismatch {
      case .memory:
        return "has \(gpuClass.vramMib) MiB"
      case .model:
        let isShared = gpu.isMIGInstance || gpu.isVirtualGPU
        return "is for \(isShared ? "a whole GPU" : "a different model") (\(gpuClass.vendor) \(gpuClass.model))"
      case .interface, nil:
        let stated = gpuInterfaces.map(\.rawValue).sorted().joined(separator: "/")
        let generation = gpu.sxmGeneration.map { String($0) } ?? ""
        let found = stated.isEmpty ? "the driver does not name the interface" : "this one is \(stated)\(generation)"
        return "is for \(gpuClass.interface) boards, and \(found)"
      }
    }

    private var isSameModel: Bool {
      let vendorsAgree = gpu.vendors.union(className.vendors).count <= 1
      return vendorsAgree && !gpuModel.isEmpty && gpuModel == classModel
        && Self.agree(gpu.gigabytes, className.gigabytes)
    }

    private var gpuInterfaces: Set<GPUName.Interface> {
      gpu.interfaces.isEmpty && Self.sxmByDefault.contains(gpuModel) ? [.sxm] : gpu.interfaces
    }

    private var isSameInterface: Bool {
      guard !gpuInterfaces.isEmpty else { return !Self.interfaceRequired.contains(gpuModel) }
      return gpuInterfaces == className.interfaces && Self.agree(gpu.sxmGeneration, className.sxmGeneration)
    }

    /// Whether two names agree on a number that either may leave out.
    private static func agree(_ first: Int?, _ second: Int?) -> Bool {
      first == nil || second == nil || first == second
    }
  }
}
