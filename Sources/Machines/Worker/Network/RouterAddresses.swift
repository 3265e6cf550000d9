import Files
import Synchronization

/// The public addresses of this machine's router, as the node has last reported them. Many routers show their settings
/// and forwarded ports there to anyone who connects from inside.
final class RouterAddresses: Sendable {
  private struct Document: Codable {
    var addresses: [String]
  }

  /// After a reboot, leases start before the node has found its peers.
  private let file: StateFile<Document>
  private let addresses: Mutex<[String]>

  init(in storage: String, log: @escaping @Sendable (String) -> Void) throws {
    file = StateFile(storage + "/router.json", version: 1, onDamage: .setAside(warn: log))
    addresses = Mutex(try file.load()?.addresses ?? [])
  }

  /// They become part of commands for the firewall, so anything but an address is left out.
  var current: [String] { addresses.withLock { $0 }.filter(Destination.isAddress) }

  func replace(with reported: [String]) throws {
    let former = addresses.withLock { exchange(&$0, with: reported) }
    if former != reported { try file.save(Document(addresses: reported)) }
  }
}
