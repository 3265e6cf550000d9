import NodeAPI

extension DocumentText {
  /// The GPUs of this machine.
  ///
  /// - Parameter hasNetwork: whether the network's classes are known.
  public static func devices(_ document: DevicesDocument, hasNetwork: Bool, colours: Bool, width: Int? = nil) -> String
  {
    var parts: [String] = []
    if document.devices.isEmpty {
      parts.append("No GPU was found on this machine.")
    } else {
      parts.append(table(of: document.devices, hasNetwork: hasNetwork).render(colours: colours, width: width))
    }
    parts += document.advice.map(TerminalText.clean)
    var sources = TextTable([.init(""), .init(""), .init("")])
    for source in document.sources {
      let count = document.devices.count { $0.source == source.source }
      let found = count == 0 ? "no GPU" : counted(count, "GPU")
      sources.append([
        .init(source.source, .dim), .init(source.state.rawValue, source.state == .failed ? .red : .plain),
        .init(source.detail ?? found),
      ])
      for problem in source.problems { sources.append(["", .init("problem", .yellow), .init(problem)]) }
    }
    parts.append(sources.render(colours: colours, width: width))
    if !document.devices.isEmpty, !hasNetwork {
      parts.append("No node is running in this data directory, so the market's GPU classes are unknown.")
    }
    return parts.joined(separator: "\n\n")
  }

  private static func table(of devices: [DeviceDocument], hasNetwork: Bool) -> TextTable {
    var table = TextTable(
      [
        .init("GPU", .right), "NAME", .init("VRAM MiB", .right), "CLASS", "JOINED BY", "DRIVER", .init("CAP W", .right),
      ], spare: ["DRIVER", "JOINED BY"])
    for device in devices {
      let gpuClass: TextTable.Cell =
        if device.partitioned {
          .init(device.source == "nvml" ? "none: in MIG mode" : "none: a partition", .yellow)
        } else if let gpuClass = device.gpuClass {
          .init(gpuClass, .cyan)
        } else {
          hasNetwork ? .init("none in this market", .yellow) : ""
        }
      table.append([
        .init(device.index), .init(device.name), device.vramMib > 0 ? .init(device.vramMib) : "-", gpuClass,
        .init(device.interconnect ?? "-"),
        .init(device.driver ?? "-"), .init(device.wattsPerGpu.map { String($0) } ?? "-"),
      ])
    }
    return table
  }
}
