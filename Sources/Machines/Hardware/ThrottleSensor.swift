import CNVML

/// Asks NVIDIA's driver why it holds down the GPUs' clocks.
public struct ThrottleSensor {
  private let read: p2pnvml_device_bits
  private let devices: [p2pnvml_device]

  /// Nil if no driver can tell.
  public init?() {
    var count: UInt32 = 0
    guard let library = try? NVMLLibrary(), let read = library.throttleReasons, library.initialize() == 0,
      library.count(&count) == 0
    else { return nil }
    self.read = read
    devices = (0..<count).compactMap { index in
      var device: p2pnvml_device?
      return library.handle(index, &device) == 0 ? device : nil
    }
  }

  /// The reasons of all GPUs at this moment, in NVML's bits.
  public var reasons: UInt32 {
    devices.reduce(0) { all, device in
      var bits: UInt64 = 0
      return read(device, &bits) == 0 ? all | UInt32(truncatingIfNeeded: bits) : all
    }
  }
}
