import Foundation
import Market
import NodeAPI
import NodeCrypto
import Synchronization
import Testing

/// A separate market on this machine, with its own genesis file, and its nodes.
final class TestMarket: Sendable {
  let directory: TemporaryDirectory
  /// The genesis file's path.
  let networkFile: String
  let genesis: Genesis

  private let known = Mutex<[TestNode]>([])

  private init(format: GenesisFormat) throws {
    directory = try TemporaryDirectory()
    let file = Self.genesisText(name: "market \(UUID().uuidString.prefix(8))", format: format)
    networkFile = try directory.write(file.utf8, to: "network.json")
    genesis = try Genesis(file: Array(file.utf8))
  }

  /// Calls `body` with a new market, and then removes its processes and files.
  static func with(format: GenesisFormat = .v3, _ body: (TestMarket) async throws -> Void) async throws {
    let market = try TestMarket(format: format)
    do {
      try await body(market)
    } catch {
      for node in market.nodes { Issue.record("the end of the log of \(node.name):\n\(node.logTail())") }
      for node in market.nodes { node.remove() }
      throw error
    }
    for node in market.nodes { node.remove() }
  }

  /// The nodes of this market, in the order of their creation.
  var nodes: [TestNode] { known.withLock { $0 } }

  /// A node whose directory the test has to create.
  func uncreatedNode(_ name: String, in place: String? = nil) -> TestNode {
    let node = TestNode(
      name: name, directory: place ?? directory.file(name), logPrefix: directory.file("\(name).log"))
    known.withLock { $0.append(node) }
    return node
  }

  /// A node with a directory like that of `init`, except that its identity is quick to open.
  func node(_ name: String, in place: String? = nil) throws -> TestNode {
    let node = uncreatedNode(name, in: place)
    try IdentityFile.create(
      .generate(), inDirectory: node.directory, passphrase: SecretBytes(copying: Array(TestNode.passphrase.utf8)),
      cost: .minimal)
    try FileManager.default.copyItem(atPath: networkFile, toPath: node.file("network.json"))
    return node
  }

  /// Variables that set the clocks of processes to `time`, in milliseconds since the Unix epoch.
  func clockVariables(at time: Timestamp) throws -> [String: String] {
    let offset = time - Timestamp(Date())
    // The offset is the first field of `p2pfaults_control`. Zeros turn the others off.
    let control = withUnsafeBytes(of: offset) { Array($0) } + [UInt8](repeating: 0, count: 256)
    try directory.write(control, to: "control")
    let bundle = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
    let library = URL(fileURLWithPath: bundle).deletingLastPathComponent().appendingPathComponent("libfaults.so")
    return ["LD_PRELOAD": library.path, "P2PFAULTS_ROOT": directory.path, "P2PFAULTS_STATE": directory.path]
  }

  /// A genesis file with short ticks, proposals and slots, which keep waits short, and small limits, which are easy to
  /// exceed.
  static func genesisText(name: String, format: GenesisFormat = .v3) -> String {
    let nonce = #""nonce": "00112233445566778899aabbccddeeff""#
    let classes = """
      "gpu_classes": [
        {"id": "h100-sxm-80g", "vendor": "NVIDIA", "model": "H100", "interface": "SXM", "vram_mib": 81559,
         "board_power_watts": 700},
        {"id": "a100-sxm-80g", "vendor": "NVIDIA", "model": "A100", "interface": "SXM", "vram_mib": 81920,
         "board_power_watts": 400}
      ]
      """
    return """
      {
        "format": "\(format.rawValue)", "name": "\(name)", "currency": "USD", "slot_seconds": 10,
        \(format.hasCatalogue ? nonce : classes),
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

extension Genesis {
  /// The class that the tests trade, whose number depends on the format.
  var h100: GPUClassIndex { gpuClass(named: "h100-sxm-80g")! }
}
