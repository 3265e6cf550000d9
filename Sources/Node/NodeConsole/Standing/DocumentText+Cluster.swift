import NodeAPI

/// The machines of a cluster.
extension DocumentText {
  /// How many machines `standing` lists. `standing machines` lists all.
  private static let briefMachineCount = 12

  /// The machines, those that do not sell first.
  ///
  /// - Parameter isBrief: whether to cut a long list.
  public func machines(_ machines: [ClusterMachineDocument], isBrief: Bool = false) -> String {
    guard !machines.isEmpty else { return "This node's worker does not report a cluster." }
    let ordered = machines.filter { $0.state != .selling } + machines.filter { $0.state == .selling }
    let shown = isBrief ? ordered.prefix(Self.briefMachineCount) : ordered[...]
    let counts: [TextTable.Column] = ["GPUS", "LEASED", "IDLE WORK", "OWN USE"].map { .init($0, .right) }
    var table = TextTable([.init("MACHINE"), .init("STATE"), .init("CLASS")] + counts)
    for machine in shown {
      let words: [TextTable.Cell] = [machine.name, machine.state.rawValue, machine.gpuClass ?? ""].map { .init($0) }
      table.append(words + [machine.gpus, machine.leased, machine.idle, machine.withheld].map { .init($0) })
    }

    var lines = [table.render(colours: colours)]
    lines += shown.compactMap { machine in machine.reason.map { style("\(machine.name): \($0)", .red) } }
    if shown.count < machines.count {
      let selling = machines.count { $0.state == .selling }
      lines.append(
        style("\(selling) of \(machines.count) machines are selling. Run `standing machines` to list them all.", .dim))
    }
    return lines.joined(separator: "\n")
  }
}
