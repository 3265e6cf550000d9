import CNVML
import Glibc

/// The functions of NVIDIA's management library that are called here, found at run time: a machine without an NVIDIA
/// driver does not have it.
struct NVMLLibrary {
  /// The file that the dynamic loader looks for, in `LD_LIBRARY_PATH` and the system's folders.
  static let fileName = "libnvidia-ml.so.1"

  let initialize: p2pnvml_call
  let shutDown: p2pnvml_call
  let count: p2pnvml_count
  let handle: p2pnvml_handle
  let name: p2pnvml_device_text
  let memory: p2pnvml_device_memory
  // Some drivers lack the following functions.
  let driverVersion: p2pnvml_system_text?
  let cudaVersion: p2pnvml_system_number?
  let uuid: p2pnvml_device_text?
  let powerLimit: p2pnvml_device_number?
  let power: p2pnvml_device_number?
  let load: p2pnvml_device_load?
  let temperature: p2pnvml_device_sensor?
  let throttleReasons: p2pnvml_device_bits?
  let migMode: p2pnvml_device_mig?
  let linkState: p2pnvml_device_link?
  let linkRemote: p2pnvml_link_pci?
  let pci: p2pnvml_device_pci?
  let displayActive: p2pnvml_device_number?
  let computeMode: p2pnvml_device_number?
  let persistenceMode: p2pnvml_device_number?
  let computeProcesses: p2pnvml_device_processes?

  /// Why the library cannot be used.
  enum LoadError: Error, Equatable {
    /// It is not installed.
    case absent
    /// It is installed and cannot be used; says why.
    case unusable(String)
  }

  /// Loads the library. It is never unloaded, since the driver may have started threads in it.
  ///
  /// - Parameter path: a file's name that the dynamic loader looks for, or a path.
  init(path: String = fileName) throws(LoadError) {
    guard let library = dlopen(path, RTLD_NOW | RTLD_LOCAL) else {
      let reason = dlerror().map { String(cString: $0) } ?? "could not load \(path)"
      // Only the loader's text tells whether this file is missing or one that it needs.
      throw reason.hasPrefix("\(path): ") && reason.hasSuffix("No such file or directory") ? .absent : .unusable(reason)
    }
    func optional<Function>(_ symbol: String) -> Function? {
      dlsym(library, symbol).map { unsafeBitCast($0, to: Function.self) }
    }
    func required<Function>(_ symbol: String) throws(LoadError) -> Function {
      guard let function: Function = optional(symbol) else { throw .unusable("\(path) has no function \(symbol)") }
      return function
    }
    initialize = try required("nvmlInit_v2")
    shutDown = try required("nvmlShutdown")
    count = try required("nvmlDeviceGetCount_v2")
    handle = try required("nvmlDeviceGetHandleByIndex_v2")
    name = try required("nvmlDeviceGetName")
    memory = try required("nvmlDeviceGetMemoryInfo")
    driverVersion = optional("nvmlSystemGetDriverVersion")
    cudaVersion = optional("nvmlSystemGetCudaDriverVersion")
    uuid = optional("nvmlDeviceGetUUID")
    powerLimit = optional("nvmlDeviceGetEnforcedPowerLimit")
    power = optional("nvmlDeviceGetPowerUsage")
    load = optional("nvmlDeviceGetUtilizationRates")
    temperature = optional("nvmlDeviceGetTemperature")
    throttleReasons = optional("nvmlDeviceGetCurrentClocksThrottleReasons")
    migMode = optional("nvmlDeviceGetMigMode")
    linkState = optional("nvmlDeviceGetNvLinkState")
    linkRemote = optional("nvmlDeviceGetNvLinkRemotePciInfo_v2")
    pci = optional("nvmlDeviceGetPciInfo_v3")
    displayActive = optional("nvmlDeviceGetDisplayActive")
    computeMode = optional("nvmlDeviceGetComputeMode")
    persistenceMode = optional("nvmlDeviceGetPersistenceMode")
    computeProcesses = optional("nvmlDeviceGetComputeRunningProcesses_v3")
  }
}
