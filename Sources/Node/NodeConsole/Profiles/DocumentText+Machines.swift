import Market

extension MachineDocument {
  /// One figure with its unit, such as `16 cores` or `CUDA 12.8`; nil when it is not stated.
  public func text(of figure: Figure) -> String? {
    switch figure {
    case .cores: millicores.map { Self.tenths($0 / 100) + ($0 / 100 == 10 ? " core" : " cores") }
    case .memory: memoryMib.map { Self.size(mebibytes: $0) + " RAM" }
    case .disk: diskMib.map { Self.size(mebibytes: $0) + " disk" }
    case .bandwidth: bandwidthText
    case .driver: driver.map { "driver \($0)" }
    case .cuda: cuda.map { "CUDA \($0)" }
    }
  }

  /// An amount in decimal units. It is rounded down, so that requiring what is shown always finds the machine.
  public static func size(mebibytes: Int64) -> String {
    let megabytes = Int64(clamping: Int128(mebibytes) * (1 << 20) / 1_000_000)
    if megabytes < 1000 { return "\(megabytes) MB" }
    return megabytes < 10_000 ? "\(tenths(megabytes / 100)) GB" : "\(megabytes / 1000) GB"
  }

  private var bandwidthText: String? {
    let directions = [downloadMbps.map { "\($0) Mbit/s down" }, uploadMbps.map { "\($0) Mbit/s up" }].compactMap { $0 }
    return directions.isEmpty ? nil : directions.joined(separator: " and ")
  }

  private static func tenths(_ count: Int64) -> String {
    count % 10 == 0 ? "\(count / 10)" : "\(count / 10).\(count % 10)"
  }
}

/// Machines and terms from providers' profiles.
extension DocumentText {
  /// A machine's figures in one line, grouped by whether they are measured.
  public func machine(_ machine: MachineDocument) -> String {
    let figures = MachineDocument.Figure.allCases
    let measured = figures.filter { machine.measured.contains($0) }.compactMap(machine.text(of:))
    let declared = figures.filter { !machine.measured.contains($0) }.compactMap(machine.text(of:))
    var groups: [String] = []
    if !measured.isEmpty { groups.append(measured.joined(separator: ", ") + " (measured)") }
    if !declared.isEmpty { groups.append(declared.joined(separator: ", ") + " (declared)") }
    return groups.isEmpty ? "not stated" : groups.joined(separator: "; ")
  }

  /// A provider's terms in one line.
  public func terms(_ terms: ProviderTermsDocument) -> String {
    var parts = [terms.creditMicros > 0 ? "\(money(terms.creditMicros)) credit" : "no credit"]
    if terms.requiresCover { parts.append("the whole lease must be covered in advance") }
    switch terms.earlyEnd {
    case .wholeWindow: parts.append("ending early costs the whole lease")
    case .timeUsed: parts.append("ending early costs the time used")
    case nil: break
    }
    if let span = terms.unattendedKeepMs {
      parts.append("keeps the files of an unattended lease for \(DurationText.format(milliseconds: span))")
    }
    if terms.pauseRestarts == true { parts.append("a pause or restart keeps only /workspace") }
    if terms.connectsLeases == true { parts.append("offers multi-machine leases") }
    if let chain = terms.depositChain { parts.append("takes deposits on \(chain)") }
    if let fee = terms.resaleFeeBasisPoints {
      parts.append("allows resale for a fee of \(Decimal.percent(basisPoints: fee))")
    }
    if !terms.payments.isEmpty { parts.append("accepts " + terms.payments.joined(separator: ", ")) }
    return parts.joined(separator: "; ")
  }
}
