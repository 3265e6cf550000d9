import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// The node's key, and handing the feed over to a new one.
extension APIServer {
  func addKeyRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("key") { _, _ in try await json(runtime.read { core, _ in Self.key(of: core) }) }
    api.post("key/resume") { request, _ in
      let sequence = try await document(ResumeRequest.self, of: request).sequence
      let refusal = await runtime.read { core, now in core.trustStore(endingAt: sequence, now: now) }
      if let refusal { throw Problem.notNow("The node is not waiting to resume", refusal.description) }
      // Without an event the core would not look again before its next timer.
      runtime.post(.timer)
      return try await json(runtime.read { core, _ in Self.key(of: core) })
    }
    api.post("key/rotate") { request, _ in
      let body = try await document(RotationRequest.self, of: request)
      guard let successor = NodeID(hex: body.successor), let previous = EntryID(hex: body.previous),
        let signature = Hex.decode(body.signature).flatMap({ Signature(bytes: $0) })
      else {
        throw Problem.badRequest(
          "successor and previous must each be 64 hexadecimal digits, and signature must be 128")
      }
      if body.force != true, let obstacle = await ledger?.obstacleToRotation() {
        throw Problem.notNow("Leases or payments are in progress", obstacle)
      }
      let handover = Handover(author: runtime.own, sequence: body.sequence, previous: previous)
      let signed = Signed(handover, signer: successor, bytes: handover.encoded(), signature: signature)
      do {
        try wallet?.bequeath(to: successor)
      } catch {
        throw Problem.notNow("Could not move the wallet to the new key", "\(error)")
      }
      switch await runtime.rotate(signed) {
      case .success(let sequence):
        return try json(RotationDocument(node: runtime.own.hex, successor: successor.hex, sequence: sequence))
      case .failure(let refusal): throw Problem(refusal)
      }
    }
  }

  private static func key(of core: NodeCore) -> KeyDocument {
    let next = core.nextHandover
    return KeyDocument(
      node: core.own.hex, state: core.state.rawValue, sequence: next.sequence, previous: next.previous.hex,
      successor: core.successor(of: core.own)?.key.hex)
  }
}
