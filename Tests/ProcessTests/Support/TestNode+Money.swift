import NodeAPI
import NodeClient
import NodeCrypto

extension TestNode {
  func id() throws -> String { try IdentityFile.nodeID(inDirectory: directory).hex }

  @discardableResult
  func account(_ what: String, _ holds: (AccountDocument) -> Bool) async throws -> AccountDocument {
    try await eventually("at \(name), \(what)") { try await client.call(API.accounts).first(where: holds) }
  }

  /// Notes the payment of a bill, which the payee then confirms by hand.
  func pay(_ bill: BillDocument, to payee: TestNode) async throws {
    let line = try await client.call(API.notePayment, bill.node, body: bill.payment)
    try await eventually("the payee confirms") { try await payee.command("confirm", line.id).isSuccess }
  }
}
