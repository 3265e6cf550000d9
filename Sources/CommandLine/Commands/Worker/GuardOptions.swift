import ArgumentParser
import Market
import Worker

/// What a worker lets its leases do with the owner's line and kernel.
struct GuardOptions: ParsableArguments {
  private static let highestRate: UInt32 = 100_000

  @Option(help: ArgumentHelp("Lift one of the default guards. You can repeat this.", valueName: "what"))
  var allow: [GuardSettings.Permission] = []

  @Option(
    help: ArgumentHelp(
      "New connections per second for a lease, or 0 for no limit (default: \(GuardSettings.defaultConnectionsPerSecond)).",
      valueName: "rate"))
  var maxConnections: UInt32?

  @Option(help: ArgumentHelp("The most that a lease may receive, in Mbit/s.", valueName: "mbps"))
  var maxDownload: UInt32?

  @Option(help: ArgumentHelp("The most that a lease may send, in Mbit/s.", valueName: "mbps"))
  var maxUpload: UInt32?

  @Option(
    help: ArgumentHelp(
      "Let leases reach only this host name, IPv4 address or network. You can repeat this.", valueName: "destination"))
  var onlyTo: [String] = []

  /// For each option that a cluster does not have, whether it is given.
  var givenForOneMachine: [String: Bool] {
    [
      "--allow namespaces": allow.contains(.namespaces), "--max-connections": maxConnections != nil,
      "--max-download": maxDownload != nil,
      "--max-upload": maxUpload != nil, "--only-to": !onlyTo.isEmpty,
    ]
  }

  var settings: GuardSettings {
    var settings = GuardSettings()
    settings.permissions = Set(allow)
    settings.connectionsPerSecond = maxConnections
    settings.downloadMbps = maxDownload
    settings.uploadMbps = maxUpload
    settings.destinations = onlyTo
    return settings
  }

  func validate() throws {
    try check(maxConnections, of: "--max-connections", from: 0)
    try check(maxDownload, of: "--max-download", from: 1)
    try check(maxUpload, of: "--max-upload", from: 1)
    guard onlyTo.count <= LeaseLimits.maximumDestinations else {
      throw ValidationError("--only-to is given \(onlyTo.count) times; allowed: \(LeaseLimits.maximumDestinations)")
    }
    for text in onlyTo where Destination(text)?.isAlwaysClosed != false {
      let allowed = "one host name without wildcards, or a public IPv4 address or network"
      throw ValidationError("--only-to is \"\(text)\"; allowed: \(allowed)")
    }
  }

  private func check(_ rate: UInt32?, of option: String, from lowest: UInt32) throws {
    guard let rate, !(lowest...Self.highestRate).contains(rate) else { return }
    throw ValidationError("\(option) is \(rate); allowed: \(lowest) to \(Self.highestRate)")
  }
}

extension GuardSettings.Permission: ExpressibleByArgument {}
