import Foundation
import Market
import Running

extension ComputerTime {
  /// Runners and their folders go by this clock, even while the node distrusts it.
  package static var now: Self { Self(Timestamp(Date())) }
}
