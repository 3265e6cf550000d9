import Market
import Wire

extension LeaseLimits {
  var wire: WireLeaseLimits {
    var wire = WireLeaseLimits()
    wire.internet = UInt32(Internet.allCases.prefix { $0 != internet }.count)
    wire.destinations = destinations
    wire.blocksMail = blocksMail
    wire.blocksNamespaces = blocksNamespaces
    wire.connectionsPerSecond = connectionsPerSecond ?? 0
    wire.downloadMbps = downloadMbps ?? 0
    wire.uploadMbps = uploadMbps ?? 0
    return wire
  }

  /// Nothing here makes a profile invalid, since earlier versions pass it on without reading this part.
  init(wire: WireLeaseLimits) {
    self.init()
    // A later version's kind of restriction is still a restriction.
    internet = Internet.allCases.dropFirst(Int(wire.internet)).first ?? .listed
    let names = wire.destinations.filter { $0.utf8.count <= Self.maximumDestinationBytes && $0.isPlainName }
    destinations = Array(names.prefix(Self.maximumDestinations))
    blocksMail = wire.blocksMail
    blocksNamespaces = wire.blocksNamespaces
    connectionsPerSecond = MachineProfile.stated(wire.connectionsPerSecond)
    downloadMbps = MachineProfile.stated(wire.downloadMbps)
    uploadMbps = MachineProfile.stated(wire.uploadMbps)
  }
}
