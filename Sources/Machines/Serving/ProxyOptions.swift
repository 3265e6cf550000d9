/// What a service's owner has chosen about its requests. It applies at once, without new replicas.
package struct ProxyOptions: Codable, Hashable, Sendable {
  /// What the proxy has to know of a service that may sleep.
  package struct Sleeping: Codable, Hashable, Sendable {
    package let version: Int
    package let probePath: String

    package init(version: Int, probePath: String) {
      self.version = version
      self.probePath = probePath
    }
  }

  /// Nil for the proxy's own limit.
  package var maximumRequestBytes: Int?
  /// Whether replicas, and so their providers, learn the clients' addresses.
  package var forwardsAddresses = false
  package var logsRequests = false
  /// `true` replaces `Host` and `Origin` for a server that answers only its own machine.
  package var posesAsLocalhost: Bool?
  /// The core sets this from the version that runs.
  package var sleeping: Sleeping?
  /// `true` while it could not get a replica for a request, because it lacks its node, money or a machine.
  package var cannotWake: Bool?

  package init() {}
}
