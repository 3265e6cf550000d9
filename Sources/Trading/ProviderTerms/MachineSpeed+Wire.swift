import Market
import Wire

extension MachineSpeed {
  /// The figures as a message.
  public var wire: WireSpeed {
    var wire = WireSpeed()
    wire.computeMops = computeMops
    wire.vramMb = vramMb
    wire.vramMbPerSecond = vramMbPerSecond
    wire.diskMbPerSecond = diskMbPerSecond
    return wire
  }

  /// Reads the figures.
  public init(wire: WireSpeed) {
    self.init(
      computeMops: wire.computeMops, vramMb: wire.vramMb, vramMbPerSecond: wire.vramMbPerSecond,
      diskMbPerSecond: wire.diskMbPerSecond)
  }
}
