import Market
import WorkerProtocol

extension Lease {
  mutating func decideAsRenter(_ signer: LeaseSigner, now: Timestamp) {
    guard let ready = record.ready, ready.countersignature == nil, !mayBeResold(downTo: ready.ready) else { return }
    // What the provider has signed itself needs no look.
    guard let shortfall = sale.shortfall(of: ready.ready.gpus, at: ready.ready.time) else { return }
    end(.notAsSold, fault: .provider, note: shortfall, signer, now: now)
  }

  /// Replaces the setup with one that lacks the renter's own variables, so that neither node keeps a token.
  mutating func eraseSecrets(_ signer: LeaseSigner, now: Timestamp) {
    guard var setup = record.setup?.setup, !setup.environment.isEmpty else { return }
    let variables = Dictionary(setup.environment.map { ($0.name, $0.value) }) { $1 }
    let secrets = LeaseSetupDocument(environment: variables).secretVariables
    guard !secrets.isEmpty else { return }
    setup.environment.removeAll { secrets.contains($0.name) }
    setUp(setup, signer, now: now)
  }

  /// Looks at the machine before the ready is countersigned.
  mutating func check(now: Timestamp, into effects: inout [LeaseEffect]) {
    guard !isChecking, now >= nextTry, !record.hasEnd, sale.useTimes.contains(now) else { return }
    guard let ready = record.ready, ready.countersignature == nil else { return }
    guard sale.isDescribed(by: ready.ready, at: now), !mayBeResold(downTo: ready.ready) else { return }
    isChecking = true
    effects.append(.check(ready.ready, at: counterparty))
  }

  mutating func checked(
    _ ready: Ready, _ result: CheckResult, against promise: Promise, _ signer: LeaseSigner, _ rules: LeaseRules,
    now: Timestamp
  ) {
    isChecking = false
    guard let known = record.ready, known.countersignature == nil, known.ready == ready, !record.hasEnd,
      sale.useTimes.contains(now), sale.isDescribed(by: ready, at: now)
    else { return }
    switch result {
    case .unreachable: nextTry = rules.nextAttempt(forHoursFrom: sale.stage(at: now).start, now: now)
    case .broken(let what): end(.notAsSold, fault: .provider, note: what, signer, now: now)
    case .found(let gpus, let milliseconds, let resources):
      if let fault = sale.fault(of: gpus, against: ready, at: now) ?? promise.shortfall(of: resources) {
        end(.notAsSold, fault: .provider, note: fault, signer, now: now)
      } else {
        let check = Check(
          of: ready, time: now, found: gpus, milliseconds: milliseconds,
          lateMilliseconds: lateMilliseconds(for: ready, rules))
        add(known.countersigned(check, by: signer.identity, network: signer.network))
      }
    }
  }
}
