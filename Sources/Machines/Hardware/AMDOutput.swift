import Foundation

/// The GPUs that AMD's commands list. Lines with warnings may come before their JSON.
struct AMDOutput {
  private(set) var devices: [GPUDevice] = []
  private(set) var problems: [String] = []
  /// For each GPU, what tells its board: its id, and its address without the function.
  private var boards: [Set<String>] = []

  /// Why the output is not understood.
  enum OutputError: Error, Equatable, CustomStringConvertible {
    case noDocument
    case malformed

    var description: String {
      switch self {
      case .noDocument: "no JSON document"
      case .malformed: "JSON in an unexpected format"
      }
    }
  }

  /// Reads an object for each card, such as `card0`, and one for the system. All values are texts. The names' case differs
  /// between releases.
  init(rocmSMI output: [UInt8]) throws(OutputError) {
    let lines = output.split(separator: 0x0A, omittingEmptySubsequences: true)
    guard let start = lines.firstIndex(where: { $0.first == UInt8(ascii: "{") }) else {
      // Its output, with exit status 0, on a machine without an AMD GPU.
      guard String(decoding: output, as: UTF8.self).contains("No JSON data to report") else { throw .noDocument }
      return
    }
    let text = Data(lines[start...].joined(separator: [0x0A]))
    guard let document = try? JSONDecoder().decode([String: [String: String]].self, from: text) else {
      throw .malformed
    }
    let driver = document["system"].flatMap { Self.value("driver version", in: $0) }
    let cards = document.compactMap { key, card in
      key.hasPrefix("card") ? Int(key.dropFirst(4)).map { (number: $0, card: card) } : nil
    }
    for (number, card) in cards.sorted(by: { $0.number < $1.number }) {
      guard let name = Self.name(of: card) else {
        problems.append("card \(number): it does not report its name")
        continue
      }
      guard let bytes = Self.value("vram total memory (b)", in: card).flatMap({ Int64($0) }), bytes > 0 else {
        problems.append("card \(number): it does not report its memory")
        continue
      }
      var device = GPUDevice(source: .rocmSMI, index: number, vendor: "AMD", name: name, memoryMiB: bytes >> 20)
      device.uuid = Self.value("unique id", in: card)
      device.driver = driver
      device.powerCapWatts = Self.value("max graphics package power (w)", in: card).flatMap(Self.watts)
      device.isPartitioned = Self.value("compute partition", in: card) ?? "SPX" != "SPX"
      add(device, at: Self.value("pci bus", in: card))
    }
  }

  /// Reads a list of GPUs, which later releases put under `gpu_data`.
  init(amdSMI output: [UInt8]) throws(OutputError) {
    let text = output.split(separator: 0x0A).drop { !"[{".utf8.contains($0.first ?? 0) }.joined(separator: [0x0A])
    let root = try? JSONSerialization.jsonObject(with: Data(text))
    guard let cards = ((root as? [String: Any])?["gpu_data"] ?? root) as? [[String: Any]] else { throw .noDocument }
    for (number, card) in cards.enumerated() {
      func value(_ path: String...) -> String? {
        let found = path.reduce(card as Any?) { ($0 as? [String: Any])?[$1] }
        return ((found as? [String: Any])?["value"] ?? found).map { "\($0)" }.flatMap { $0 == "N/A" ? nil : $0 }
      }
      // Its MB are MiB.
      guard let name = value("asic", "market_name"),
        let memory = value("vram", "size").flatMap({ Int64($0.prefix(while: \.isNumber)) }), memory > 0
      else {
        problems.append("card \(number): it does not report its name and memory")
        continue
      }
      var device = GPUDevice(source: .amdSMI, index: number, vendor: "AMD", name: name, memoryMiB: memory)
      let serial = value("asic", "asic_serial").flatMap { UInt64($0.dropFirst(2), radix: 16) } ?? 0
      device.uuid = serial == 0 ? nil : "0x" + String(serial, radix: 16)
      device.driver = value("driver", "version")
      device.powerCapWatts = (value("limit", "ppt0", "max_power_limit") ?? value("limit", "max_power")).flatMap(
        Self.watts)
      add(device, at: value("bus", "bdf"))
    }
  }

  /// Each partition of a board is listed like a whole one, with all of the board's memory.
  private mutating func add(_ device: GPUDevice, at address: String?) {
    let board = Set([device.uuid, address.map { $0.prefix { $0 != "." }.lowercased() }].compactMap { $0 }).subtracting([
      "0x0"
    ])
    devices.append(device)
    for other in boards.indices where !boards[other].isDisjoint(with: board) {
      (devices[other].isPartitioned, devices[boards.count].isPartitioned) = (true, true)
    }
    boards.append(board)
  }

  /// The first line that is not empty, cut to the length of a sentence.
  static func firstLine(of output: [UInt8]) -> String? {
    let text = String(decoding: output.prefix(4096), as: UTF8.self)
    return text.split(separator: "\n").first { $0.contains { $0.isLetter } }.map { String($0.prefix(200)) }
  }

  /// The card's name. Older releases give the model's number in some of the fields.
  private static func name(of card: [String: String]) -> String? {
    ["card series", "device name", "card model"].lazy.compactMap { value($0, in: card) }.first { !$0.hasPrefix("0x") }
  }

  /// The card's value for `name`; nil when it is missing or "not available".
  private static func value(_ name: String, in card: [String: String]) -> String? {
    let value = card.first { $0.key.lowercased() == name }?.value.trimmingCharacters(in: .whitespaces)
    return value.flatMap { $0.isEmpty || $0.uppercased() == "N/A" ? nil : $0 }
  }

  /// Whole watts, rounded up, of a number such as `750.0`.
  private static func watts(_ text: String) -> Int64? {
    let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    guard
      let whole = Int64(parts[0]), (0...1_000_000).contains(whole),
      parts.count == 1 || parts[1].utf8.allSatisfy({ (0x30...0x39).contains($0) })
    else { return nil }
    let watts = parts.count == 2 && parts[1].contains { $0 != "0" } ? whole + 1 : whole
    return watts > 0 ? watts : nil
  }
}
