/// Reading a demand as people type it, and explaining it.
extension MachineDemand {
  /// The demand for one figure; nil unless the text has one of the figure's allowed forms.
  public init?(_ figure: Figure, atLeast text: String) {
    self.init()
    figure.requirement.read(text, &self)
    if isEmpty { return nil }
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
