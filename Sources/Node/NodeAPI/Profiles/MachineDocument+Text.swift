import Market

extension MachineDocument {
  /// The figures in one line, grouped by whether they are measured.
  public var summary: String {
    let groups = [("measured", true), ("declared", false)].compactMap { label, isMeasured -> String? in
      let texts = Figure.declarable.filter { measured.contains($0) == isMeasured }.compactMap(text(of:))
      return texts.isEmpty ? nil : "\(texts.joined(separator: ", ")) (\(label))"
    }
    return groups.isEmpty ? "not stated" : groups.joined(separator: "; ")
  }

  /// The same with its ``text``.
  package var worded: Self {
    var machine = self
    machine.text = summary
    return machine
  }

  /// What each GPU is promised to do, beside the median if that is known.
  public var speedText: String { speed?.text(beside: medianSpeed, called: "median") ?? "not measured" }

  /// One figure with its unit, such as `16 cores` or `CUDA 12.8`; nil when it is not stated.
  public func text(of figure: Figure) -> String? {
    switch figure {
    case .cores: millicores.map(Self.cores)
    case .memory: memoryMib.map { Self.size(mebibytes: $0) + " RAM" }
    case .disk: diskMib.map { Self.size(mebibytes: $0) + " disk" }
    case .bandwidth: bandwidthText
    case .driver: driver.map { "driver \($0)" }
    case .cuda: cuda.map { "CUDA \($0)" }
    case .compute, .usableVRAM, .vramSpeed, .diskSpeed: figure.speed.flatMap { speed?.text(of: $0) }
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

  /// A small share of a core is not rounded to nothing.
  private static func cores(millicores: Int64) -> String {
    guard millicores >= 100 else { return Decimal.format(micros: millicores * 1000) + " cores" }
    return tenths(millicores / 100) + (millicores / 100 == 10 ? " core" : " cores")
  }

  private static func tenths(_ count: Int64) -> String {
    count % 10 == 0 ? "\(count / 10)" : "\(count / 10).\(count % 10)"
  }
}

extension ProviderTermsDocument {
  /// The terms in one line.
  public func summary(currency: String) -> String {
    var parts = [creditMicros > 0 ? "\(CostText.grouped(micros: creditMicros)) \(currency) credit" : "no credit"]
    if requiresCover {
      let exception = takesLightning ? ", except with Lightning" : ""
      parts.append("the whole lease must be covered in advance\(exception)")
    }
    switch earlyEnd {
    case .wholeWindow: parts.append("ending early costs the whole lease")
    case .timeUsed: parts.append("ending early costs the time used or held")
    case nil: break
    }
    if let span = unattendedKeepMs {
      parts.append("keeps the files of an unattended lease for up to \(DurationText.format(span))")
    }
    if pauseRestarts { parts.append("a pause or restart keeps only /workspace") }
    if connectsLeases { parts.append("offers multi-machine leases") }
    if let chain = depositChain { parts.append("takes deposits on \(chain)") }
    if takesLightning { parts.append("takes Lightning as you go") }
    if let fee = resaleFeeBasisPoints {
      parts.append("allows resale for a fee of \(Decimal.percent(basisPoints: fee))")
    }
    let names = payments.map { $0 == "other" ? "payment by arrangement" : $0 }
    if !names.isEmpty { parts.append("accepts " + names.joined(separator: ", ")) }
    return parts.joined(separator: "; ")
  }

  /// The same with their ``text``.
  package func worded(currency: String) -> Self {
    var terms = self
    terms.text = summary(currency: currency)
    return terms
  }
}
