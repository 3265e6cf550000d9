import Foundation
import Market
import NodeCore
import Relaying
import TestFiles

@testable import Coordination
@testable import NodeServer

/// The checkout that contains these tests.
enum Repository {
  private static let root = repositoryRoot

  /// The file at `path`, relative to the root.
  static func data(_ path: String) throws -> Data { try Data(contentsOf: root.appendingPathComponent(path)) }

  /// The cells of the rows of the table with this head in a document, without the ticks around code.
  static func table(_ head: String, in path: String) throws -> [[String]] {
    let lines = String(decoding: try data(path), as: UTF8.self).components(separatedBy: "\n")
    guard let start = lines.firstIndex(of: head) else { return [] }
    return lines[(start + 2)...].prefix { $0.hasPrefix("|") }.map { line in
      line.dropFirst().dropLast().components(separatedBy: "|").map {
        $0.trimmingCharacters(in: .whitespaces)
      }
    }
  }
}

/// A data directory with a network file and an optional configuration.
final class SettingsDirectory {
  let path: String
  let genesis: Genesis

  init(_ configuration: String? = nil) throws {
    path = FileManager.default.temporaryDirectory.appendingPathComponent("settings-\(UUID().uuidString)").path
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false)
    genesis = try Genesis(file: Array(Self.genesis.utf8))
    if let configuration { try write(configuration) }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  var file: String { path + "/config.yaml" }

  func write(_ configuration: String) throws { try Data(configuration.utf8).write(to: URL(fileURLWithPath: file)) }

  /// The settings in the file.
  func settings() throws -> NodeSettings { try withExtendedLifetime(self) { try source().settings() } }

  func source(_ flags: [String: [String]] = [:], _ environment: [String: String] = [:]) -> ConfigurationSource {
    ConfigurationSource(flags: flags, environment: environment, path: file, genesis: genesis)
  }

  private static let genesis = """
    {
      "format": "p2pnode-network-v3", "name": "settings", "currency": "USD", "slot_seconds": 10,
      "nonce": "00112233445566778899aabbccddeeff",
      "limits": {
        "skew_ms": 2000, "tick_ms": 1000, "proposal_ms": 3000, "retry_ms": 1000, "operations_per_entry": 256,
        "entry_bytes": 32000, "entries_per_second": 1000, "entry_burst": 5000, "open_orders_per_author": 50000,
        "gpus_per_order": 64, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 10000,
        "horizon_ms": 2592000000
      },
      "bootstrap": []
    }
    """
}

extension NodeSettings {
  var offers: OfferPolicy { section() }
  var money: MoneySettings { section() }
  var wallet: WalletSettings? { optionalSection() }
  var profile: ProfileSettings { section() }
  var standing: StandingSettings { section() }
  var relay: RelayLimits { relayLimits(isServer: false) }
}

extension NodeSettings: Equatable {
  /// Compares each of the kernel's settings, and each section.
  public static func == (left: NodeSettings, right: NodeSettings) -> Bool {
    func isEqual<Value: Equatable>(_ value: Value, _ other: Any) -> Bool { other as? Value == .some(value) }
    return left.values.elementsEqual(right.values) { value, other in
      guard let value = value as? any Equatable else { return false }
      return isEqual(value, other)
    }
  }

  private var values: [Any] {
    Mirror(reflecting: self).children.flatMap { child -> [Any] in
      guard let sections = child.value as? [any SettingsSection] else { return [child.value] }
      return sections
    }
  }
}
