/// The name of a GPU or of a class, split into the parts that tell products apart.
struct GPUName {
  enum Vendor {
    case nvidia, amd
  }

  /// How a board is built into a machine. Boards of one model differ in power limit, bandwidth and price.
  enum Interface: String, CaseIterable {
    case sxm = "SXM"
    case pcie = "PCIe"
    case nvl = "NVL"
    case fhhl = "FHHL"
    case oam = "OAM"
  }

  /// Longer than any driver's name, and than a class's vendor, model and interface together.
  static let maximumBytes = 512

  private static let brands: [String: Vendor] = [
    "nvidia": .nvidia, "geforce": .nvidia, "quadro": .nvidia, "tesla": .nvidia,
    "amd": .amd, "instinct": .amd, "radeon": .amd,
  ]
  /// Words that one driver adds and another leaves out for the same product.
  private static let fillers: Set<String> = [
    "generation", "edition", "blackwell", "hbm3", "hbm3e", "mcm", "ac", "mba", "tm",
  ]

  /// The vendors whose brands the name contains.
  private(set) var vendors: Set<Vendor> = []
  /// The words that identify the model, in lowercase. Unknown words are kept, so an unknown variant matches nothing.
  private(set) var model: [String] = []
  /// The interfaces that the name states: one or none in a real name.
  private(set) var interfaces: Set<Interface> = []
  /// The `4` of `SXM4`.
  private(set) var sxmGeneration: Int?
  /// The `80` of `80GB`.
  private(set) var gigabytes: Int?

  /// Parses a driver's name. An overlong name has no parts.
  init(_ name: String) {
    guard name.utf8.count <= Self.maximumBytes else { return }
    for word in Self.words(of: Self.product(in: name)) {
      add(word)
    }
    // A virtual machine gets a whole AMD board as a virtual function (VF).
    if vendors == [.amd] { model.removeAll { $0 == "vf" } }
    // NVL and FHHL boards also sit in a PCIe slot, but are other products than the plain PCIe board.
    if !interfaces.isDisjoint(with: [.nvl, .fhhl]) { interfaces.remove(.pcie) }
  }

  /// Whether it names a MIG instance, such as `NVIDIA H100 80GB HBM3 MIG 3g.40gb`.
  var isMIGInstance: Bool { model.contains("mig") }

  /// Whether it names a vGPU profile, such as `NVIDIA A40-48Q` or `GRID A100-40C`.
  var isVirtualGPU: Bool {
    let hasProfile = ["a", "b", "c", "q"].contains { Self.number(in: model.last ?? "", suffix: $0) != nil }
    return model.contains("grid") || (model.count > 1 && hasProfile)
  }

  private mutating func add(_ word: String) {
    if let vendor = Self.brands[word] {
      vendors.insert(vendor)
    } else if let interface = Interface.allCases.first(where: { $0.rawValue.lowercased() == word }) {
      interfaces.insert(interface)
    } else if word.hasPrefix("sxm"), let generation = Int(word.dropFirst(3)) {
      interfaces.insert(.sxm)
      sxmGeneration = generation
    } else if let size = Self.number(in: word, suffix: "gb") ?? Self.number(in: word, suffix: "g") {
      gigabytes = size
    } else if !Self.fillers.contains(word) {
      model.append(word)
    }
  }

  /// AMD's tools may report the PCI database's entry, which has the chip's code name before the product:
  /// `Aqua Vanjaram [Instinct MI300X]`.
  private static func product(in name: String) -> Substring {
    guard name.last == "]", let bracket = name.lastIndex(of: "[") else { return name[...] }
    let isAMDProduct = words(of: name[bracket...]).contains { brands[$0] == .amd }
    return isAMDProduct ? name[bracket...] : name[...]
  }

  private static func words(of text: Substring) -> [String] {
    text.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
  }

  private static func number(in word: String, suffix: String) -> Int? {
    word.hasSuffix(suffix) ? Int(word.dropLast(suffix.count)) : nil
  }
}
