import Foundation
import Market

/// A separate market on this machine: its own genesis file, and its nodes.
final class TortureMarket: Sendable {
  /// The directory of all its files.
  let directory: String
  /// The market's rules.
  let genesis: Genesis
  /// Its nodes. The first half mostly sells, the other half mostly buys.
  let members: [Member]

  /// The number of nodes: two sellers, so that one purchase can have several, and two buyers.
  static let memberCount = 4

  /// Creates a market without starting its nodes.
  ///
  /// - Parameter faults: the library `faults`; nil for real disks and clocks.
  init(name: String, directory: String, executable: String, faults: String?) throws {
    self.directory = directory
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    let file = Array(Self.genesisText(name: name).utf8)
    genesis = try Genesis(file: file)
    let networkFile = "\(directory)/network.json"
    try Data(file).write(to: URL(fileURLWithPath: networkFile))
    members = try (1...Self.memberCount).map {
      try Member(number: $0, in: directory, networkFile: networkFile, executable: executable, faults: faults)
    }
    for member in members { member.meet(members.filter { $0 !== member }) }
  }

  /// Kills all nodes that run.
  func end() async {
    for member in members { await member.kill() }
  }

  /// Ticks, proposals and slots are short, so that trades are decided soon.
  private static func genesisText(name: String) -> String {
    """
    {
      "format": "p2pnode-network-v3", "name": "\(name)", "currency": "USD", "slot_seconds": 10,
      "nonce": "00112233445566778899aabbccddeeff",
      "limits": {
        "skew_ms": 2000, "tick_ms": 1000, "proposal_ms": 3000, "retry_ms": 1000, "operations_per_entry": 256,
        "entry_bytes": 32000, "entries_per_second": 1000, "entry_burst": 5000, "open_orders_per_author": 50000,
        "gpus_per_order": 64, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 1,
        "horizon_ms": 2592000000
      },
      "bootstrap": []
    }
    """
  }
}
