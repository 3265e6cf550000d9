import Coordination
import NodeAPI

/// A wallet that pays providers and collects from renters without the owner.
protocol AutomaticWallet: Sendable {
  /// Whether the owner has set it up.
  var isOn: Bool { get }

  /// Its present state, to plan purchases with; nil while it is off.
  func planner() async -> (any AutomaticPayment)?
  /// Has it pay ahead for those of the purchases that are its own. They replace the earlier ones.
  func cover(_ purchases: [PlannedPurchase])
  /// Looks at its funds again, and waits a moment for the result.
  func refresh() async
  /// Adds its part, and its problems.
  func describe(in document: inout WalletDocument) async
}

extension WalletRuntime: AutomaticWallet {}
extension LightningRuntime: AutomaticWallet {}
