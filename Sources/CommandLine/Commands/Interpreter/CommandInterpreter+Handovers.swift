import NodeAPI
import NodeClient

/// Adds to verdicts which of the parties' keys were replaced. Whether a receipt is valid does not depend on it.
extension CommandInterpreter {
  /// The most keys that the node is asked about.
  private static let maximumKeys = 256

  /// Notes which keys were handed over since, if a node runs and knows their feeds.
  func noteHandovers(_ verdicts: inout [ReceiptVerdict]) async {
    let keys = Set(verdicts.flatMap(\.parties)).sorted()
    var handovers: [String: ReceiptVerdict.Handover] = [:]
    for key in keys.prefix(Self.maximumKeys) {
      // The verdicts are complete without the node.
      guard let record = try? await client.call(API.record, key) else { return }
      guard let successor = record.successor, let time = record.handedOverMs else { continue }
      handovers[key] = ReceiptVerdict.Handover(key: key, successor: successor, handedOverMs: time)
    }
    guard !handovers.isEmpty else { return }
    for index in verdicts.indices { verdicts[index].note(handovers) }
  }
}
