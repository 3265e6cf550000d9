import Foundation
import Running

extension ComputerTime {
  /// Runners and their folders go by this clock, even while the node distrusts it.
  package static var now: Self { Self(milliseconds: Int64(Date().timeIntervalSince1970 * 1000)) }
}
