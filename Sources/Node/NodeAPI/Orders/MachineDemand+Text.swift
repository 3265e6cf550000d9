import Market

extension MachineDocument.Figure {
  /// The figure's word in a bid, and its option in `launch`.
  public var word: String { self == .memory ? "ram" : rawValue }

  /// The forms that a required value may have, for an error.
  public var allowed: String {
    switch self {
    case .cores: "a whole number such as 16"
    case .memory, .disk: MemoryText.allowed
    case .bandwidth: "Mbit/s such as 500, or an amount such as 500mbit or 10gbit"
    case .driver: DriverVersion.allowed
    case .cuda: "a version such as 12.8"
    case .compute: "Gop/s such as 20000"
    case .usableVRAM: "GB such as 20"
    case .vramSpeed, .diskSpeed: "GB/s such as 800 or 0.5"
    }
  }

  /// The figure's name in a sentence.
  public var noun: String {
    switch self {
    case .memory: "RAM"
    case .cuda: "CUDA version"
    default: speed?.noun ?? rawValue
    }
  }
}

/// Reading a demand as people type it, and explaining it.
extension MachineDemand {
  /// The demand for one figure; nil unless the text has one of the figure's allowed forms.
  public init?(_ figure: Figure, atLeast text: String) {
    self.init()
    switch figure {
    case .cores: millicores = Self.count(text[...]).map { $0 * 1000 }
    case .memory: memoryMib = MemoryText.parse(text)
    case .disk: diskMib = MemoryText.parse(text)
    case .bandwidth: downloadMbps = Self.megabits(text.lowercased())
    case .driver: driver = DriverVersion(text)
    case .cuda: cuda = DriverVersion(text)
    case .compute, .usableVRAM, .vramSpeed, .diskSpeed:
      let number = text.lowercased().hasSuffix("g") ? text.dropLast() : text[...]
      guard let micros = Decimal.parse(number), micros / 1000 <= UInt32.max else { return nil }
      speed = MachineSpeed { $0 == figure.speed ? micros / 1000 : 0 }
    }
    if isEmpty { return nil }
  }

  private static func count(_ text: Substring) -> Int64? {
    guard text.isDigits, let count = UInt32(text), count > 0 else { return nil }
    return Int64(count)
  }

  private static func megabits(_ text: String) -> Int64? {
    if text.hasSuffix("gbit") { return count(text.dropLast(4)).map { $0 * 1000 } }
    return count(text.hasSuffix("mbit") ? text.dropLast(4) : text[...])
  }

  /// Each required figure in words, such as `at least 64 GB RAM`.
  public var phrases: [String] {
    Figure.allCases.compactMap { figure in
      let isVersion = figure == .driver || figure == .cuda
      return leastMachine.text(of: figure).map { isVersion ? "\($0) or later" : "at least \($0)" }
    }
  }

  /// Why none of some machines meets the demand, in clauses separated by semicolons.
  ///
  /// - Parameter machines: what the lease would get from each offer; at least one.
  public func shortfall(among machines: [MachineDocument]) -> String {
    let fitting = machines.filter(\.fitsOneMachine)
    guard let largest = machines.compactMap(\.largestMachineGpus).max(), fitting.isEmpty else {
      let reasons = figures.compactMap { shortfall(in: $0, among: fitting) }
      return reasons.isEmpty ? "no single machine meets all the requirements" : reasons.joined(separator: "; ")
    }
    return "the largest machine has \(counted(largest, "GPU"))"
  }

  /// Nil if some machine meets the demand for this figure.
  private func shortfall(in figure: Figure, among machines: [MachineDocument]) -> String? {
    let verdicts = machines.map { verdict(on: figure, of: $0) }
    if verdicts.contains(.met) { return nil }
    if verdicts.contains(.notMeasured) {
      return "the offers with enough \(figure.noun) have declared it, not measured it"
    }
    let stated = machines.compactMap { machine in machine.level(of: figure).map { (level: $0, machine: machine) } }
    guard let best = stated.max(by: { $0.level < $1.level })?.machine.text(of: figure) else {
      return "no offer states its \(figure.noun)"
    }
    let unknown = machines.count - stated.count
    let others = unknown == 0 ? "" : " (unknown for \(counted(unknown, "offer")))"
    return "the best on offer is \(best)\(others)"
  }
}
