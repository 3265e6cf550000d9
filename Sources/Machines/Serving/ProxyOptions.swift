import Market

/// What a service's owner has chosen about its requests. It applies at once, without new replicas.
package struct ProxyOptions: Codable, Hashable, Sendable {
  /// Nil for the proxy's own limit.
  package var maximumRequestBytes: Int?
  /// Whether replicas, and so their providers, learn the clients' addresses.
  package var forwardsAddresses = false
  package var logsRequests = false
  /// `true` replaces `Host` and `Origin` for a server that answers only its own machine.
  @OmittedIfFalse package var posesAsLocalhost: Bool = false

  package init() {}
}
