import NodeAPI
import NodeClient
import NodeProcesses
import Testing

/// The local chain in tests of whole nodes.
extension LocalChain {
  static let payout = "0x9999999999999999999999999999999999990001"

  static func forTest(isPublic: Bool = true) async throws -> LocalChain {
    let directory = try TemporaryDirectory()
    defer { withExtendedLifetime(directory) {} }
    return try await LocalChain(isPublic: isPublic, log: directory.file("chain.log"))
  }

  /// The lines under `pay` for a node that takes the token by hand and confirms it by itself.
  var settingsForPayingByHand: String {
    """
      token: {address: '\(Self.payout)', contract: '\(token)', chain: \(id), rate: 1}
      confirm: \(TestPython.root)/Packaging/p2pnode-confirm-evm --rpc \(url) --from-block 0 --confirmations 2 --step 20
    """
  }

  /// The settings of a provider that gives strangers no credit.
  var providerSettings: String {
    settings("poll: 1s", "payout: '\(Self.payout)'") + "credit: {stranger: 0, early_end: window}\n"
  }

  /// Funds a node's wallet, and waits until it knows.
  ///
  /// - Returns: its address.
  @discardableResult
  func fund(_ node: TestNode, micros: Int64, gas: Bool = true) async throws -> String {
    let address = try #require(try await node.client.call(API.wallet).address)
    try fund(address, micros: micros, gas: gas)
    try await node.wallet("it is funded") { gas ? $0.gasTransactions ?? 0 > 0 : $0.balanceMicros == micros }
    return address
  }
}

extension TestNode {
  @discardableResult
  func wallet(_ what: String, _ holds: (WalletDocument) -> Bool) async throws -> WalletDocument {
    try await eventually("in the wallet of \(name), \(what)", within: .seconds(120)) {
      let wallet = try await client.call(API.wallet)
      return holds(wallet) ? wallet : nil
    }
  }
}
