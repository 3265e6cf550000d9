import Relaying

extension NodeSettings {
  /// A plain renter that happens to be reachable, as on a campus, must not spend its line on strangers.
  func relayLimits(isServer: Bool) -> RelayLimits {
    let isProvider = worker != nil || !section(StandingSettings.self).offers.isEmpty
    let hasOpenedPort = listen != nil || advertise != nil || section(PortMappingSettings.self).isEnabled
    return section(RelaySettings.self).limits(isEnabledByDefault: isServer || isProvider || hasOpenedPort)
  }
}
