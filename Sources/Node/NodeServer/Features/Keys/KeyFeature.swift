import Hummingbird
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// The node's key, and handing the feed over to a new one.
struct KeyFeature: NodeFeature {
  let node: NodeRuntime
  let ledger: LedgerRuntime
  let wallet: WalletRuntime
  let lightning: LightningRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.key) { _ in await node.read { core, _ in Self.key(of: core) } }
    routes.add(API.resumeKey) { request in
      let sequence = try await request.body().sequence
      let refusal = await node.read { core, _ in core.refusal(ofTrustingStoreEndingAt: sequence) }
      if let refusal { throw Problem.notNow("The node is not waiting to resume", refusal.description) }
      await node.handle(.trustStore(endingAt: sequence))
      return await node.read { core, _ in Self.key(of: core) }
    }
    routes.add(API.rotateKey) { request in
      let body = try await request.body()
      guard let successor = NodeID(hex: body.successor), let previous = EntryID(hex: body.previous),
        let signature = Hex.decode(body.signature).flatMap({ Signature(bytes: $0) })
      else {
        throw Problem.badRequest(
          "successor and previous must each be 64 hexadecimal digits, and signature must be 128")
      }
      if !body.force, let obstacle = await ledger.obstacleToRotation() {
        throw Problem.notNow("Leases or payments are in progress", obstacle)
      }
      let handover = Handover(author: node.own, sequence: body.sequence, previous: previous)
      let signed = Signed(handover, signer: successor, bytes: handover.encoded(), signature: signature)
      do {
        try wallet.bequeath(to: successor)
        try await lightning.bequeath(to: successor)
      } catch {
        throw Problem.notNow("Could not move the wallet to the new key", "\(error)")
      }
      let sequence = try await node.rotate(signed).get()
      return RotationDocument(node: node.own.hex, successor: successor.hex, sequence: sequence)
    }
  }

  private static func key(of core: NodeCore) -> KeyDocument {
    let next = core.nextHandover
    return KeyDocument(
      node: core.own.hex, state: .init(name: core.state.rawValue), sequence: next.sequence, previous: next.previous.hex,
      successor: core.successor(of: core.own)?.key.hex)
  }
}
