import Market

/// How people require one figure of a machine. The options of `rent`, `launch` and `serve`, the words of a bid, MCP's
/// parameters and the page's fields all come from this table.
public struct MachineRequirement: Sendable {
  /// The form of a value.
  public enum Kind: Sendable {
    case count, size, version, amount
  }

  /// The word in a bid, and the name of the option.
  public let word: String
  /// The figure's name in a sentence.
  public let noun: String
  /// What follows "the minimum" in help.
  public let summary: String
  /// The form of a value.
  public let kind: Kind
  /// A typical value.
  public let example: String
  /// The forms that a value may have, for an error.
  public let allowed: String
  /// Sets the figure, unless the text has none of those forms.
  let read: @Sendable (String, inout MachineDemand) -> Void

  /// A sentence for an option or a parameter.
  public var help: String { "The minimum \(summary), such as \(example)." }
}

extension MachineDocument.Figure {
  /// Its row in the table.
  public var requirement: MachineRequirement {
    switch self {
    case .cores:
      MachineRequirement(
        word: "cores", noun: "cores", summary: "number of CPU cores for all GPUs together", kind: .count,
        example: "16", allowed: "a whole number such as 16",
        read: { text, demand in demand.millicores = Self.count(text[...]).map { $0 * 1000 } })
    case .memory:
      MachineRequirement(
        word: "ram", noun: "RAM", summary: "RAM for all GPUs together", kind: .size, example: "64g",
        allowed: MemoryText.allowed, read: { text, demand in demand.memoryMib = Self.mebibytes(text) })
    case .disk:
      MachineRequirement(
        word: "disk", noun: "disk", summary: "disk space for all GPUs together", kind: .size, example: "256g",
        allowed: MemoryText.allowed, read: { text, demand in demand.diskMib = Self.mebibytes(text) })
    case .bandwidth:
      MachineRequirement(
        word: "bandwidth", noun: "bandwidth", summary: "download speed in Mbit/s", kind: .count, example: "500",
        allowed: "Mbit/s such as 500, or an amount such as 500mbit or 10gbit",
        read: { text, demand in demand.downloadMbps = Self.megabits(text.lowercased()) })
    case .driver:
      MachineRequirement(
        word: "driver", noun: "driver", summary: "driver version", kind: .version, example: "570",
        allowed: DriverVersion.allowed, read: { text, demand in demand.driver = DriverVersion(text) })
    case .cuda:
      MachineRequirement(
        word: "cuda", noun: "CUDA version", summary: "CUDA version that the driver supports", kind: .version,
        example: "12.8", allowed: "a version such as 12.8", read: { text, demand in demand.cuda = DriverVersion(text) })
    case .compute: promised(.compute, summary: "compute of each GPU", example: "20000")
    case .usableVRAM: promised(.memory, summary: "usable memory of each GPU", example: "20")
    case .vramSpeed: promised(.bandwidth, summary: "memory bandwidth of each GPU", example: "800")
    case .diskSpeed: promised(.disk, summary: "disk speed", example: "0.5")
    }
  }

  /// The figure's word in a bid, and its option.
  public var word: String { requirement.word }
  /// The forms that a required value may have, for an error.
  public var allowed: String { requirement.allowed }
  /// The figure's name in a sentence.
  public var noun: String { requirement.noun }

  private func promised(_ part: MachineSpeed.Figure, summary: String, example: String) -> MachineRequirement {
    MachineRequirement(
      word: rawValue, noun: part.noun, summary: "promised \(summary) in \(part.unit)", kind: .amount, example: example,
      allowed: "\(part.unit) such as \(example)"
    ) { text, demand in
      let number = text.lowercased().hasSuffix("g") ? text.dropLast() : text[...]
      guard let micros = Decimal.parse(number), micros / 1000 <= UInt32.max else { return }
      demand.speed = MachineSpeed { $0 == part ? micros / 1000 : 0 }
    }
  }

  private static func count(_ text: Substring) -> Int64? {
    guard text.isDigits, let count = UInt32(text), count > 0 else { return nil }
    return Int64(count)
  }

  /// Marketplaces state sizes in gigabytes, so people type them without a unit.
  private static func mebibytes(_ text: String) -> Int64? { MemoryText.parse(text[...].isDigits ? text + "g" : text) }

  private static func megabits(_ text: String) -> Int64? {
    if text.hasSuffix("gbit") { return count(text.dropLast(4)).map { $0 * 1000 } }
    return count(text.hasSuffix("mbit") ? text.dropLast(4) : text[...])
  }
}
