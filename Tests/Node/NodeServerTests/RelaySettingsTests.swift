import Files
import Foundation
import Logging
import Market
import NodeFiles
import NodeMetrics
import Relaying
import Testing

@testable import NodeServer

@Suite("A relay's settings and stored usage")
struct RelaySettingsTests {
  private let directory: SettingsDirectory

  init() throws { directory = try SettingsDirectory() }

  @Test("each limit is read, and one of zero is refused")
  func limits() throws {
    try directory.write(
      "relay: {enabled: false, circuits: 2, circuits_per_node: 3, mbit_per_second: 4, gb_per_month: 5}")
    let limits = try directory.settings().relay
    #expect(!limits.isEnabled && [limits.circuits, limits.circuitsPerNode] == [2, 3])
    #expect([limits.megabitsPerSecond, limits.gigabytesPerMonth] == [4, 5])
    try directory.write("relay: {mbit_per_second: 0}")
    #expect(throws: ConfigurationError.self) { try directory.settings() }
  }

  @Test("a plain renter relays for nobody; a server, a provider and a node with an open port do, unless they say no")
  func roles() throws {
    #expect(try !directory.settings().relay.isEnabled)
    #expect(try directory.settings().relayLimits(isServer: true).isEnabled)
    for setting in ["worker: /run/w.sock", "advertise: gpu.example", "port_mapping: true", "relay: {enabled: true}"] {
      try directory.write(setting)
      #expect(try directory.settings().relay.isEnabled, "\(setting)")
    }
    try directory.write("relay: {enabled: false}")
    #expect(try !directory.settings().relayLimits(isServer: true).isEnabled)
  }

  @Test(
    "a damaged file is set aside",
    arguments: ["", #"{"month":"2027-13","bytes":1}"#, #"{"month":"2027-01","bytes":-1}"#])
  func usage(damaged: String) throws {
    let file = RelayUsageFile(DataDirectory(path: directory.path), logger: Logger(label: "test"))
    #expect(try file.load() == nil)
    let usage = RelayUsage(month: try #require(Month("2027-01")), bytes: 7)
    try file.save(usage)
    #expect(try file.load() == usage)
    try damaged.write(toFile: directory.path + "/relayed.json", atomically: true, encoding: .utf8)
    #expect(try file.load() == nil)
    #expect(try Folder.names(in: directory.path).contains { $0.hasPrefix("relayed.json.unreadable-") })
  }

  @Test("each refusal has a label in the metrics")
  func labels() {
    #expect(Set(RelayRefusal.allCases.map(\.metricLabel)).isSubset(of: RelayRuntime.relayResults))
  }
}
