import Market

/// A GPU as people and SkyPilot's clouds name it: `h100-sxm-80g`, `H100`, `4090`, `A100-80GB`, `NVIDIA:40GB+`.
package struct AcceleratorName {
  package typealias GPUClass = NetworkDocument.GPUClassDocument

  private static let vendors = ["nvidia", "amd"]
  /// Words that tell no models apart.
  private static let fillers = ["tesla", "geforce", "instinct", "mega", "generation"]
  private static let aliases = [
    "mi300": "mi300x", "rtx6000": "quadrortx6000", "rtxpro6000wk": "rtxpro6000w", "rtxpro6000ws": "rtxpro6000w",
  ]
  /// The memory in GB of models that clouds still rent out and the catalogue does not have.
  private static let retiredModels: [String: Int64] = ["k80": 12, "m60": 8, "p4": 8, "p40": 24, "p100": 16, "t4g": 16]

  private let text: String
  private var vendor: String?
  private var model = ""
  private var interface: String?
  private var gigabytes: Int64?
  private var allowsMoreMemory = false

  package init(_ name: String) {
    text = name.lowercased()
    for word in text.split(whereSeparator: { " -_:".contains($0) }).map(String.init) {
      if let match = word.wholeMatch(of: /([0-9]{1,4})gb?(\+?)/) {
        gigabytes = Int64(match.1)
        allowsMoreMemory = !match.2.isEmpty
      } else if let match = word.wholeMatch(of: /(sxm)[0-9]?|(pcie)|(nvl)/) {
        interface = (match.1 ?? match.2 ?? match.3).map(String.init)
      } else if word == "nvlink" {
        interface = "sxm"
      } else if Self.vendors.contains(word) {
        vendor = word
      } else if !Self.fillers.contains(word) {
        model += word
      }
    }
    model = Self.aliases[model] ?? model
  }

  /// The short names by which the classes can be asked for.
  package static func models(of classes: [GPUClass]) -> [String] { Set(classes.compactMap(\.modelNames.last)).sorted() }

  /// The ids of the classes that it stands for.
  package func matches(among classes: [GPUClass]) -> [String] {
    if classes.contains(where: { $0.id == text }) { return [text] }
    guard !model.isEmpty || gigabytes != nil || vendor != nil || interface != nil else { return [] }
    return classes.filter(matches).map(\.id)
  }

  /// The ids of the classes that can replace a model which a market lacks: those of its vendor with at least its memory.
  package func substitutes(among classes: [GPUClass]) -> [String] {
    var anyMemory = self
    anyMemory.gigabytes = nil
    let catalogued = GPUCatalogue.classes.map(GPUClass.init).filter(anyMemory.matches)
    let usualGigabytes = catalogued.map(\.gigabytes).min() ?? Self.retiredModels[model]
    guard !model.isEmpty, let usualGigabytes else { return [] }
    let vendor = catalogued.first?.vendor ?? "NVIDIA"
    return classes.filter { $0.vendor == vendor && $0.gigabytes >= gigabytes ?? usualGigabytes }.map(\.id)
  }

  private func matches(_ gpuClass: GPUClass) -> Bool {
    let hasMemory = gigabytes.map { allowsMoreMemory ? gpuClass.gigabytes >= $0 : gpuClass.gigabytes == $0 } ?? true
    let hasVendor = vendor == nil || vendor == gpuClass.vendor.lowercased()
    let hasInterface = interface == nil || interface == gpuClass.interface.lowercased()
    return hasMemory && hasVendor && hasInterface && (model.isEmpty || gpuClass.modelNames.contains(model))
  }
}

extension NetworkDocument.GPUClassDocument {
  package init(_ gpuClass: Market.GPUClass) {
    self.init(
      id: gpuClass.id, vendor: gpuClass.vendor, model: gpuClass.model, interface: gpuClass.interface,
      vramMib: gpuClass.vramMiB, boardPowerWatts: gpuClass.boardPowerWatts)
  }

  /// The memory that the GPU is sold with. Drivers report a little less, so the class's id counts first.
  fileprivate var gigabytes: Int64 {
    id.firstMatch(of: /-([0-9]{1,4})g$/).flatMap { Int64($0.1) } ?? (vramMib + 1023) / 1024
  }

  /// Its model without blanks, also without the edition and without `RTX`.
  fileprivate var modelNames: [String] {
    let words = model.lowercased().split(separator: " ")
    let withoutEdition = words.filter { !["server", "workstation", "max-q"].contains($0) }
    let idParts = id.trimmingPrefix(GPUCatalogue.customPrefix).split(separator: "-")
    let names = [words.joined(), withoutEdition.joined(), String(idParts.first ?? "")]
    return names + names.map { String($0.trimmingPrefix("rtx")) }
  }
}
