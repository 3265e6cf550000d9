import NodeAPI

extension [Candidate] {
  /// The candidates to try first, if so many rivals are about to take one of the best each; none without rivals.
  ///
  /// Anybody can invent rivals, so all of them are nearly as good as the best.
  package func share(behind rivalCount: Int) -> [Candidate] {
    guard let best = first, rivalCount > 0 else { return [] }
    let contested = prefix { $0.isNearlyAsGood(as: best) }
    return Array(contested.dropFirst(rivalCount % contested.count))
  }
}

extension Candidate {
  private static let largestSurchargePercent: Int64 = 25

  fileprivate func isNearlyAsGood(as best: Candidate) -> Bool {
    let surchargeMicros = machine.hourlyMicros - best.machine.hourlyMicros
    let isAffordable = surchargeMicros <= best.machine.hourlyMicros / 100 * Self.largestSurchargePercent
    let isAsSoonAndShort = machine.waitMs <= best.machine.waitMs && machine.stepMs <= best.machine.stepMs
    let isAsSuitable = kind.rank == best.kind.rank && isLastResort == best.isLastResort
    let isAsReliable = offer.ownerFailure == nil || best.offer.ownerFailure != nil
    return isAffordable && isAsSoonAndShort && isAsSuitable && isAsReliable
  }
}
