import Foundation

/// The home directory of the user.
package enum UserHome {
  package static var path: String { ProcessInfo.processInfo.environment["HOME"] ?? NSHomeDirectory() }
}
