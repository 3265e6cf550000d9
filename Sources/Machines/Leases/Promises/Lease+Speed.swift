import Market
import Records

/// What a renter's node does about a promised speed when a lease starts.
public enum SpeedPolicy: String, Hashable, Sendable {
  /// It tests the machine, and leaves after two misses.
  case leave
  /// It tests the machine, and keeps it even if it is slow.
  case stay
  case off
}

/// Signing the result of a speed test, and what follows from it.
extension Lease {
  /// Whether the renter has refused the machine because of the test, which costs it nothing. The provider signs no fault
  /// for that, so its public record is unharmed.
  var hasFailedSpeedTest: Bool {
    promise.includesSpeed && !record.isAccepted && !extendsAcceptedLease && record.speedReport?.isFailure == true
  }

  /// Whether the start command waits for the renter's check. It would compete with the test for the GPUs.
  var holdsBackCommand: Bool { promise.includesSpeed && !extendsAcceptedLease && !awaitsComparison }

  mutating func noteSpeed(_ report: SpeedReport, _ signer: LeaseSigner, _ rules: LeaseRules, now: Timestamp) {
    guard own == .renter, !record.hasEnd, sale.useTimes.contains(now) else { return }
    // A test that shows nothing replaces no earlier result.
    guard report.verdict != .inconclusive || record.speed == nil else { return }
    let result = SpeedResult(trade: sale.trade, time: now, report: report)
    add(Cosigned(result, by: signer.identity, as: .renter, network: signer.network))
    guard hasFailedSpeedTest, report.verdict == .wrong || rules.speedPolicy == .leave else { return }
    end(.notAsSold, fault: .provider, note: "it " + report.text(promised: promise.resources.speed), signer, now: now)
  }

  mutating func acknowledgeSpeed(_ signer: LeaseSigner) {
    guard promise.includesSpeed, let result = record.speed, !result.isSigned(by: .provider) else { return }
    add(result.countersigned(by: signer.identity, as: .provider, network: signer.network))
  }
}
