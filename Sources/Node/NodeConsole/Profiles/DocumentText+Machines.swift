import Market
import NodeAPI

/// Machines and terms from providers' profiles.
extension DocumentText {
  /// A machine's figures in one line, grouped by whether they are measured.
  public func machine(_ machine: MachineDocument) -> String {
    let figures = MachineDocument.Figure.declarable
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
    if terms.requiresCover {
      let exception = terms.takesLightning ? ", except with Lightning" : ""
      parts.append("the whole lease must be covered in advance\(exception)")
    }
    switch terms.earlyEnd {
    case .wholeWindow: parts.append("ending early costs the whole lease")
    case .timeUsed: parts.append("ending early costs the time used or held")
    case nil: break
    }
    if let span = terms.unattendedKeepMs {
      parts.append("keeps the files of an unattended lease for up to \(DurationText.format(span))")
    }
    if terms.pauseRestarts { parts.append("a pause or restart keeps only /workspace") }
    if terms.connectsLeases { parts.append("offers multi-machine leases") }
    if let chain = terms.depositChain { parts.append("takes deposits on \(chain)") }
    if terms.takesLightning { parts.append("takes Lightning as you go") }
    if let fee = terms.resaleFeeBasisPoints {
      parts.append("allows resale for a fee of \(Decimal.percent(basisPoints: fee))")
    }
    let payments = terms.payments.map { $0 == "other" ? "payment by arrangement" : $0 }
    if !payments.isEmpty { parts.append("accepts " + payments.joined(separator: ", ")) }
    return parts.joined(separator: "; ")
  }
}
