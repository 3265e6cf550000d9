import Foundation
import Market

extension Timestamp {
  /// What this machine's clock shows.
  package static var present: Timestamp { Timestamp(Date()) }
}
