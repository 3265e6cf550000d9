import NodeAPI

extension DocumentText {
  /// The list that `proofs` shows.
  public func proofs(_ proofs: [FraudProofDocument]) -> String {
    guard !proofs.isEmpty else { return "There are no proofs of fraud." }
    var table = TextTable(["AUTHOR", "FRAUD", .init("FROM ENTRY", .right), "AT", "WHAT"])
    for proof in proofs {
      table.append([
        .init(Self.short(proof.decoded.author), .cyan), .init(TerminalText.clean(proof.decoded.kind), .red),
        .init(proof.decoded.sequence), .init(time.short(proof.decoded.timeMs)),
        .init(Self.meaning(of: proof.decoded.kind)),
      ])
    }
    return render(table)
  }

  /// What an author did, in a few words.
  static func meaning(of kind: String) -> String {
    switch kind {
    case "fork": "signed two entries with the same sequence number"
    case "backdated": "signed an entry dated before the previous one"
    case "phantom-accept": "signed an acceptance that is missing from its feed"
    case "phantom-confirm": "signed a confirmation that is missing from its feed"
    case "overfill": "sold or bought more than its order allowed"
    case "false-checkpoint": "understated how much of its order was filled"
    default: ""
    }
  }

  /// The line for one proof of fraud in a file that `verify` checks.
  static func verdict(_ fraud: FraudProofDocument.Decoded, _ number: Int, time: TimeText) -> String {
    "proof \(number): \(short(fraud.author)) \(meaning(of: fraud.kind)) (\(fraud.kind)), entry \(fraud.sequence), "
      + time.short(fraud.timeMs)
  }

  /// The list that `proofs NODE` shows.
  public func brokenLeases(_ proofs: [BrokenLeaseDocument]) -> String {
    guard !proofs.isEmpty else { return "This node has no known broken leases." }
    var table = TextTable(["LEASE", "ENDED", "GPUS", "RENTER", "REASON"])
    for lease in proofs.map(\.decoded) {
      table.append([
        .init(Self.short(lease.trade), .cyan), .init(time.short(lease.endedMs)),
        .init("\(lease.gpus) x \(lease.gpuClass)"), .init(Self.short(lease.renter)), .init(lease.reason),
      ])
    }
    return render(table)
  }

  /// The line for the proof of a broken lease in a file that `verify` checks.
  static func verdict(_ lease: BrokenLeaseDocument.Decoded, time: TimeText) -> String {
    "lease \(short(lease.trade)): provider \(short(lease.provider)) and renter \(short(lease.renter)) both signed "
      + "that the provider failed, \(time.short(lease.endedMs)): \(lease.reason)"
  }
}
