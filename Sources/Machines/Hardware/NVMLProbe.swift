import CNVML
import Foundation

/// Reads the NVIDIA GPUs of this machine.
struct NVMLProbe {
  typealias Finding = HardwareProbe.Finding

  private let library: NVMLLibrary
  private var problems: [String] = []

  /// The GPUs that the library reports.
  static func read() -> Finding {
    let library: NVMLLibrary
    do {
      library = try NVMLLibrary()
    } catch {
      switch error {
      case .absent:
        return Finding(.nvml, .absent("\(NVMLLibrary.fileName) was not found; it comes with the NVIDIA driver"))
      case .unusable(let reason): return Finding(.nvml, .failed(reason))
      }
    }
    let status = NVMLStatus(rawValue: library.initialize())
    guard status == .success else { return Finding(.nvml, .failed("nvmlInit_v2: \(status)")) }
    defer { _ = library.shutDown() }
    var probe = NVMLProbe(library: library)
    return probe.readDevices()
  }

  private mutating func readDevices() -> Finding {
    var count: UInt32 = 0
    let status = NVMLStatus(rawValue: library.count(&count))
    guard status == .success else { return Finding(.nvml, .failed("nvmlDeviceGetCount_v2: \(status)")) }
    let driver = driver()
    let cuda = cudaVersion()
    var devices: [GPUDevice] = []
    // Protects against a driver that reports nonsense: no machine has thousands of GPUs.
    for index in 0..<min(count, 1024) {
      guard var device = device(at: index) else { continue }
      device.driver = driver
      device.cuda = cuda
      devices.append(device)
    }
    return Finding(.nvml, .read, devices: devices, problems: problems)
  }

  private mutating func driver() -> String? {
    guard let function = library.driverVersion else { return nil }
    return text("nvmlSystemGetDriverVersion", of: nil, mayBeAbsent: true) { function($0, $1) }
  }

  /// NVML reports CUDA 12.8 as 12080.
  private func cudaVersion() -> String? {
    var number: Int32 = 0
    guard library.cudaVersion?(&number) == 0, number > 0 else { return nil }
    return "\(number / 1000).\(number % 1000 / 10)"
  }

  /// The GPU at `index`; nil, with a problem noted, when its name or memory cannot be read.
  private mutating func device(at index: UInt32) -> GPUDevice? {
    let library = library
    var opaque: p2pnvml_device?
    guard note("nvmlDeviceGetHandleByIndex_v2", of: index, library.handle(index, &opaque)), let handle = opaque else {
      return nil
    }
    guard let name = text("nvmlDeviceGetName", of: index, mayBeAbsent: false, { library.name(handle, $0, $1) }) else {
      return nil
    }
    var (mode, pending): (UInt32, UInt32) = (0, 0)
    if let function = library.migMode {
      _ = note("nvmlDeviceGetMigMode", of: index, function(handle, &mode, &pending), mayBeAbsent: true)
    }
    var memory = p2pnvml_memory()
    let status = library.memory(handle, &memory)
    if mode == 0, NVMLStatus(rawValue: status) == .notSupported || (status == 0 && memory.total == 0) {
      problems.append(
        "GPU \(index): \(name) reports no memory of its own, and GPUs that share the machine's cannot be sold")
      return nil
    }
    guard mode != 0 || note("nvmlDeviceGetMemoryInfo", of: index, status) else { return nil }

    var device = GPUDevice(
      source: .nvml, index: Int(index), vendor: "NVIDIA", name: name, memoryMiB: Int64(memory.total >> 20))
    if let function = library.uuid {
      device.uuid = text("nvmlDeviceGetUUID", of: index, mayBeAbsent: true) { function(handle, $0, $1) }
    }
    var milliwatts: UInt32 = 0
    if let function = library.powerLimit,
      note("nvmlDeviceGetEnforcedPowerLimit", of: index, function(handle, &milliwatts), mayBeAbsent: true)
    {
      device.powerCapWatts = (Int64(milliwatts) + 999) / 1000
    }
    if library.power?(handle, &milliwatts) == 0 { device.drawWatts = (Int64(milliwatts) + 500) / 1000 }
    device.usedMiB = Int64(memory.used >> 20)
    var percentages: [UInt32] = [0, 0]
    if library.load?(handle, &percentages) == 0 { device.loadPercent = Int64(min(percentages[0], 100)) }
    var celsius: UInt32 = 0
    if library.temperature?(handle, 0, &celsius) == 0 { device.celsius = Int64(celsius) }
    device.isPartitioned = mode != 0
    device.interconnect = interconnect(handle, at: index)
    readPlacement(of: handle, into: &device)
    readOtherUse(of: handle, into: &device)
    readModes(of: handle, into: &device)
    return device
  }

  /// Reads where a GPU sits. This only improves the choice of GPUs and cores, so a failure is not a problem.
  private func readPlacement(of handle: p2pnvml_device, into device: inout GPUDevice) {
    func address(_ pci: p2pnvml_pci) -> String { String(format: "%04x:%02x:%02x.0", pci.domain, pci.bus, pci.device) }
    var pci = p2pnvml_pci()
    if library.pci?(handle, &pci) == 0 { device.pciAddress = address(pci) }
    var linked: Set<String> = []
    for link in 0..<UInt32(p2pnvml_links) {
      var state: UInt32 = 0
      guard library.linkState?(handle, link, &state) == 0, state == 1 else { continue }
      if library.linkRemote?(handle, link, &pci) == 0 { linked.insert(address(pci)) }
    }
    device.linkedAddresses = linked.sorted()
  }

  private func readOtherUse(of handle: p2pnvml_device, into device: inout GPUDevice) {
    var isActive: UInt32 = 0
    if library.displayActive?(handle, &isActive) == 0 { device.drivesDisplay = isActive == 1 }
    guard let countProcesses = library.computeProcesses else { return }
    var count: UInt32 = 0
    let status = NVMLStatus(rawValue: countProcesses(handle, &count, nil))
    if status == .success || status == .insufficientSize { device.computeProcesses = Int(count) }
  }

  private func readModes(of handle: p2pnvml_device, into device: inout GPUDevice) {
    var mode: UInt32 = 0
    if library.persistenceMode?(handle, &mode) == 0 { device.isPersistent = mode == 1 }
    guard library.computeMode?(handle, &mode) == 0 else { return }
    device.computeMode =
      switch mode {
      case 0: .default
      case 2: .prohibited
      default: .exclusive
      }
  }

  /// `nvlink` when a link is up, otherwise `pcie`.
  private mutating func interconnect(_ handle: p2pnvml_device, at index: UInt32) -> String? {
    guard let function = library.linkState else { return nil }
    for link in 0..<UInt32(p2pnvml_links) {
      var state: UInt32 = 0
      let status = NVMLStatus(rawValue: function(handle, link, &state))
      if status == .success, state == 1 { return "nvlink" }
      // A GPU answers "invalid argument" past its last link.
      if status.isAbsence || status == .invalidArgument { break }
      guard status == .success else {
        _ = note("nvmlDeviceGetNvLinkState", of: index, status.rawValue)
        return nil
      }
    }
    return "pcie"
  }

  /// The text that `call` writes; nil, with a problem noted, when it fails.
  private mutating func text(
    _ function: String, of index: UInt32?, mayBeAbsent: Bool,
    _ call: (UnsafeMutablePointer<CChar>, UInt32) -> Int32
  ) -> String? {
    // One byte more than the library may write, so that the text always ends with a zero.
    var bytes = [CChar](repeating: 0, count: Int(p2pnvml_text_bytes) + 1)
    let status = bytes.withUnsafeMutableBufferPointer { call($0.baseAddress!, UInt32(p2pnvml_text_bytes)) }
    guard note(function, of: index, status, mayBeAbsent: mayBeAbsent) else { return nil }
    let text = String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    if text.isEmpty { problems.append("\(Self.prefix(index))\(function): the result is empty") }
    return text.isEmpty ? nil : text
  }

  /// Whether a call succeeded. A failure is noted as a problem, unless it only means that the GPU lacks the feature.
  private mutating func note(
    _ function: String, of index: UInt32?, _ rawStatus: Int32, mayBeAbsent: Bool = false
  ) -> Bool {
    let status = NVMLStatus(rawValue: rawStatus)
    if status == .success { return true }
    if !(mayBeAbsent && status.isAbsence) {
      problems.append("\(Self.prefix(index))\(function): \(status)")
    }
    return false
  }

  private static func prefix(_ index: UInt32?) -> String { index.map { "GPU \($0): " } ?? "" }
}
