/// The machines of a job, as one of them sees them.
package struct MachineGroup: Sendable {
  package struct Peer: Sendable {
    package let address: String
    package let hostname: String

    /// Nil unless both are safe in a script and in a file of settings, since the provider has chosen them.
    package init?(address: String, hostname: String) {
      guard address.wholeMatch(of: /[0-9a-f.:]{3,45}/) != nil,
        hostname.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9.-]{0,252}/) != nil
      else { return nil }
      self.address = address
      self.hostname = hostname
    }
  }

  /// By rank.
  package let peers: [Peer]
  let rank: Int
  /// The key with which the machines log in to each other. It opens nothing else.
  let privateKey: String
  let publicKey: String

  package init(peers: [Peer], rank: Int, privateKey: String, publicKey: String) {
    self.peers = peers
    self.rank = rank
    self.privateKey = privateKey
    self.publicKey = publicKey
  }

  var otherAddresses: [String] { peers.indices.filter { $0 != rank }.map { peers[$0].address } }
}
