/// What the proxy has to know of a service that may sleep.
package struct WakingTerms: Hashable, Sendable {
  /// The latest version that has been ready.
  package let version: Int
  package let probePath: String
  /// False while a request could not get a replica, because the service lacks its node, money or a machine.
  package let canWake: Bool
}
