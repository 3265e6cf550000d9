import CommandSupport
import Hardware
import NodeAPI
import NodeConsole

/// The GPUs of this machine. It is also the node's machine, because a client reaches its node over a Unix socket.
extension CommandInterpreter {
  /// Lists the GPUs. The command fails when an installed source does not work, because the list may then be incomplete.
  func devices() async -> CommandResult {
    // The list does not need a running node.
    let classes = try? await network().gpuClasses
    let document = await readDevices(classes: classes)
    return show(document, isSuccess: !document.sources.contains { $0.state == .failed }) {
      DocumentText.devices($0, hasNetwork: classes != nil, colours: colours, width: width())
    }
  }

  /// The machine's GPUs for an offer. Warns about those that the offer leaves out because they have no class.
  func machine(classes: [NetworkDocument.GPUClassDocument]) async -> DevicesDocument {
    let document = await readDevices(classes: classes)
    // If no GPU has a class, the offer fails with the same advice.
    if document.devices.contains(where: { $0.gpuClass != nil }) {
      for advice in document.advice { Terminal.write("warning: \(advice)", to: .error) }
    }
    return document
  }

  /// The machine's GPUs, each with its class if the network's classes are known.
  private func readDevices(classes: [NetworkDocument.GPUClassDocument]?) async -> DevicesDocument {
    let notice = Task { [screen] in
      try await Task.sleep(for: .seconds(2))
      if screen != nil { Terminal.write("Waiting for the driver: waking idle GPUs takes up to 30 s.", to: .error) }
    }
    let report = await probe()
    notice.cancel()
    let devices = report.devices.map { device in
      var document = DeviceDocument(
        source: device.source.rawValue, index: device.index, vendor: device.vendor, name: device.name,
        vramMib: device.memoryMiB)
      document.uuid = device.uuid
      document.interconnect = device.interconnect
      document.driver = device.driver
      document.wattsPerGpu = device.powerCapWatts
      document.loadPercent = device.loadPercent
      document.drawWatts = device.drawWatts
      document.usedMib = device.usedMiB
      document.partitioned = device.isPartitioned
      if let classes { document.classify(among: classes) }
      return document
    }
    return DevicesDocument(devices: devices, sources: report.sources.map(Self.document))
  }

  private static func document(_ report: SourceReport) -> DeviceSourceDocument {
    let (state, detail): (DeviceSourceDocument.State, String?) =
      switch report.outcome {
      case .read: (.read, nil)
      case .absent(let what): (.absent, what)
      case .failed(let why): (.failed, why)
      }
    return DeviceSourceDocument(
      source: report.source.rawValue, state: state, detail: detail, problems: report.problems)
  }
}
