import Market
import NodeAPI

/// What providers' profiles say about the offers in a book or a quote.
extension DocumentText {
  /// What is known about one offer.
  struct OfferFacts {
    let provider: String
    let machine: MachineDocument?
    let terms: ProviderTermsDocument?
  }

  private static let declaredMark = "*"
  private static let unknownMark = "?"

  /// A table of the offers' machines, the providers whose machines are unknown, and the providers' terms.
  ///
  /// - Parameter scope: what the cores, the RAM and the disk come with, such as `per GPU`.
  func offerFacts(_ offers: [OfferFacts], scope: String) -> [String] {
    func providers(where isNamed: (OfferFacts) -> Bool) -> String {
      offers.filter(isNamed).map(\.provider).distinct().joined(separator: ", ")
    }
    let rows = offers.compactMap { offer in offer.machine.map { MachineRow(name: offer.provider, machine: $0) } }
    let known = rows.distinct()
    var lines = known.isEmpty ? [] : [machineTable(known, heading: "PROVIDER", scope: scope)]
    if offers.contains(where: { $0.machine == nil }) {
      lines.append(style("No machine details are published for: \(providers { $0.machine == nil }).", .dim))
    }
    for stated in offers.compactMap(\.terms).distinct() {
      let names = providers { $0.terms == stated }
      lines.append(TerminalText.clean("Terms for new renters at \(names): \(stated.summary(currency: currency))."))
    }
    for row in known where row.machine.speed != nil {
      lines.append(TerminalText.clean("Speed per GPU at \(row.name): \(row.machine.speedText)."))
    }
    for limits in offers.compactMap(\.machine?.limits?.summary).distinct() {
      let names = providers { $0.machine?.limits?.summary == limits }
      lines.append(TerminalText.clean("Limits at \(names): \(limits)."))
    }
    return lines
  }

  /// The machine and the terms of another node's offer, a line each.
  func offerFacts(of offer: OrderDocument) -> [String] {
    let figures =
      offer.machine.map { "Per GPU: \($0.summary)." } ?? "The provider has not published details of its machine."
    let conditions = offer.terms.map { ["Terms for new renters: \($0.summary(currency: currency))."] } ?? []
    let limits = offer.machine?.limits?.summary.map { ["Limits: \($0)."] } ?? []
    return ([figures] + conditions + limits).map(TerminalText.clean)
  }

  /// A node's profile in full.
  public func profile(_ profile: ProfileDocument) -> String {
    guard let signed = profile.signedMs else {
      return profile.own
        ? "This node has not published a profile yet. It publishes one when it places its first order."
        : "The machines and terms of \(Self.short(profile.node)) are unknown. It runs a version without profiles, or its "
          + "profile has not arrived."
    }
    var table = TextTable(["", ""])
    table.append("node", profile.node + (profile.own ? " (own)" : ""))
    if let name = profile.name { table.append("name", name) }
    table.append("signed", time.short(signed))
    table.append("terms", profile.terms?.summary(currency: currency) ?? "not stated")
    for limits in profile.machines.compactMap(\.machine.limits?.summary).distinct() { table.append("limits", limits) }
    if let count = profile.interruptions { table.append("interruptions", "\(count) in the last week") }
    for address in profile.addresses { table.append("address", address) }
    for relay in profile.relays { table.append("relay", Self.short(relay)) }
    for entry in profile.machines {
      table.append("speed", "\(entry.gpuClass): \(entry.machine.speedText)")
      if let architecture = entry.machine.architecture {
        table.append("processor", "\(architecture) with \(entry.gpuClass)")
      }
      for image in entry.machine.images { table.append("image ready", "\(image) on \(entry.gpuClass)") }
    }
    let rows = profile.machines.map { MachineRow(name: $0.gpuClass, machine: $0.machine) }
    let machines =
      rows.isEmpty ? "The profile lists no machines." : machineTable(rows, heading: "CLASS", scope: "per GPU")
    return render(table) + "\n\n" + machines
  }

  private struct MachineRow: Hashable {
    let name: String
    let machine: MachineDocument
  }

  private func machineTable(_ rows: [MachineRow], heading: String, scope: String) -> String {
    let hasSeveralGPUs = rows.contains { $0.machine.gpus > 1 }
    var table = TextTable(
      [
        .init(heading), .init("GPUS", .right), .init("CORES", .right), .init("RAM", .right), .init("DISK", .right),
        .init("MBIT/S", .right), "DRIVER", "CUDA", .init("MAX GPUS", .right),
      ], spare: ["MAX GPUS", "DRIVER", "MBIT/S", "CUDA"])
    var marks: Set<String> = []
    for row in rows {
      let figures = MachineDocument.Figure.declarable.map { figure -> TextTable.Cell in
        guard let value = Self.value(of: figure, in: row.machine) else {
          marks.insert(Self.unknownMark)
          return .init(Self.unknownMark, .dim)
        }
        if row.machine.measured.contains(figure) { return .init(value) }
        marks.insert(Self.declaredMark)
        return .init(value + Self.declaredMark, .yellow)
      }
      let names: [TextTable.Cell] = [.init(row.name), hasSeveralGPUs ? .init(row.machine.gpus) : ""]
      let largest = TextTable.Cell(row.machine.largestMachineGpus.map { String($0) } ?? "")
      table.append(names + figures + [largest])
    }
    var legend = "Cores, RAM and disk \(scope). "
    legend +=
      marks.contains(Self.declaredMark)
      ? "All measured, except where marked \(Self.declaredMark) (declared)." : "All measured."
    if marks.contains(Self.unknownMark) { legend += " \(Self.unknownMark) unknown." }
    return render(table, notes: [legend])
  }

  /// A figure without its name; the bandwidth as download and upload.
  private static func value(of figure: MachineDocument.Figure, in machine: MachineDocument) -> String? {
    switch figure {
    case .cores: return machine.text(of: .cores).map { String($0.prefix { $0 != " " }) }
    case .memory: return machine.memoryMib.map { MachineDocument.size(mebibytes: $0) }
    case .disk: return machine.diskMib.map { MachineDocument.size(mebibytes: $0) }
    case .driver: return machine.driver
    case .cuda: return machine.cuda
    case .compute, .usableVRAM, .vramSpeed, .diskSpeed: return machine.text(of: figure)
    case .bandwidth:
      let directions = [machine.downloadMbps, machine.uploadMbps]
      if directions.allSatisfy({ $0 == nil }) { return nil }
      return directions.map { speed in speed.map { String($0) } ?? unknownMark }.joined(separator: "/")
    }
  }
}
