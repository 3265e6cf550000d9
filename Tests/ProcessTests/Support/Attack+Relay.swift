import Gossip
import Logging
import Market
import NodeCrypto
import Records
import Relaying
import Settlement
import Transport
import Wire

extension Attack {
  /// Strangers who want a relay to work for them: circuits with a forged receipt, guessed tickets, garbage, connections
  /// that stay silent, and a flood of requests for dial-backs.
  static func relayRequests(to relay: NodeID, on network: NetworkID) -> Attack {
    Attack { attacker in
      guard let address = PeerAddress(attacker.address), let forged = Signature(bytes: [UInt8](repeating: 7, count: 64))
      else { return }
      let receipt = Receipt(termsBytes: [1], takerSignature: forged, acceptanceBytes: [2], makerSignature: forged)
      var hello = WireHello()
      hello.protocol = GossipCore.protocolVersion
      hello.features = PeerFeatures.relay.rawValue
      let target = LivePeer(network: network, group: attacker.group)
      try await target.connect(to: attacker.address, saying: [.hello(hello), HandMadePeer.wantsLink])
      let requests: [[UInt8]?] = [
        RelayRequest.circuit(CircuitRequest(target: target.identity.nodeID, purpose: .stream, receipt: receipt))
          .encoded(),
        RelayRequest.accept(RequestID(1)).encoded(), RelayRequest.ping(target.identity.nodeID).encoded(),
        [UInt8](repeating: 0xFF, count: 4000), nil,
      ]
      // The port is the relay's own, so that its dial-backs reach nothing outside of the test.
      let check = RelayMessage.check(port: address.port).encoded()
      let transport = Transport(
        identity: .generate(), network: network, eventLoopGroup: attacker.group,
        logger: Logger(label: "attacker") { _ in SwiftLogNoOpLogHandler() }, delegate: HandMadePeer(network: network))
      await attacker.flood(1000, workers: 8) { attempt in
        target.send(.relay(.init(check)))
        let leg = try await transport.openRelayLeg(host: address.host, port: Int(address.port), expecting: relay)
        if let request = requests[attempt % requests.count] { leg.send(request) }
      }
      await transport.shutdown()
      await target.shutdown()
    }
  }
}
