/// Finds a GPU's class by the name that its driver gives it.
///
/// A class fixes vendor, model, interface and memory. The driver's name for a board contains the model, among words for
/// the brand, the memory and sometimes the interface. The driver reports less memory than the class has where error
/// correction takes a part of it.
public enum GPUClassMatching {
  /// Words of a board's name that do not tell models apart.
  private static let noise: Set<String> = [
    "nvidia", "tesla", "geforce", "quadro", "amd", "instinct", "radeon", "generation", "edition", "blackwell", "hbm3",
    "hbm3e", "mcm", "ac", "mba",
  ]
  /// Boards whose names say `PCIe` or `NVL`, and nothing when they are SXM.
  private static let modulesByDefault: Set<String> = ["h20", "h100", "h200", "h800", "b100", "b200", "b300"]

  /// The id of the class of `device`; nil when the network has none, or when the name fits two classes.
  ///
  /// - Complexity: O(classes x length of a name).
  public static func gpuClass(
    of device: DeviceDocument, among classes: [NetworkDocument.GPUClassDocument]
  ) -> String? {
    let board = Board(device.name)
    let model = board.words
    let interface = board.interface ?? (model.count == 1 && modulesByDefault.contains(model[0]) ? "sxm" : nil)
    let candidates = classes.filter { gpuClass in
      gpuClass.vendor.lowercased() == device.vendor.lowercased() && Board(gpuClass.model).words == model
        && isNear(device.vramMib, to: gpuClass.vramMib)
        && (interface == nil || interface == Board(gpuClass.interface).interface)
    }
    guard Set(candidates.map { $0.interface.lowercased() }).count == 1 else { return nil }
    return candidates.min { difference(device, $0) < difference(device, $1) }?.id
  }

  /// The id of the class of a GPU with this name and memory.
  public static func gpuClass(name: String, memoryMiB: Int64, among classes: [NetworkDocument.GPUClassDocument])
    -> String?
  {
    Set(classes.map(\.vendor)).sorted().lazy.compactMap { vendor in
      gpuClass(of: DeviceDocument(source: "", index: 0, vendor: vendor, name: name, vramMib: memoryMiB), among: classes)
    }.first
  }

  /// A board's name in parts.
  private struct Board {
    /// The words that name the model.
    private(set) var words: [String] = []
    /// Its interface, in lowercase and without a generation; nil when the name does not contain it.
    private(set) var interface: String?

    init(_ name: String) {
      for word in name.lowercased().split(whereSeparator: { !$0.isLetter && !$0.isNumber }).map(String.init) {
        if let interface = Self.interface(word) {
          self.interface = interface
        } else if !noise.contains(word), !Self.isMemory(word) {
          words.append(word)
        }
      }
    }

    private static func interface(_ word: String) -> String? {
      if word.hasPrefix("sxm"), word.dropFirst(3).allSatisfy(\.isNumber) { return "sxm" }
      return ["pcie", "nvl", "oam"].contains(word) ? word : nil
    }

    private static func isMemory(_ word: String) -> Bool {
      word.hasSuffix("gb") && word.count > 2 && word.dropLast(2).allSatisfy(\.isNumber)
    }
  }

  /// Whether a board with `vramMib` can be of a class with `classMib`: they differ by a tenth at most.
  private static func isNear(_ vramMib: Int64, to classMib: Int64) -> Bool {
    let (tenfold, overflow) = abs(vramMib - classMib).multipliedReportingOverflow(by: 10)
    return !overflow && tenfold <= classMib
  }

  private static func difference(_ device: DeviceDocument, _ gpuClass: NetworkDocument.GPUClassDocument) -> Int64 {
    abs(device.vramMib - gpuClass.vramMib)
  }
}
