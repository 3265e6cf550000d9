import Leases
import Profiles

extension BrokenLease {
  /// The reason in an exported proof, which is part of its format: see `IssuedText`.
  var reasonText: String {
    let end = signedEnd.end
    let cause =
      switch end.reason {
      case .notAsSold: "the machine was not as sold"
      case .notPrepared, .interrupted: "the provider could not deliver"
      case .givenUp, .renterAbsent, .unpaid: "the provider ended it"
      }
    return end.note.isEmpty ? cause : "\(cause): \(end.note)"
  }
}
