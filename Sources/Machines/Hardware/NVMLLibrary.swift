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
    func required<Function>(_ symbol: String, as type: Function.Type) throws(LoadError) -> Function {
      guard let function = Self.function(symbol, of: library, as: type) else {
        throw .unusable("\(path) has no function \(symbol)")
      }
      return function
    }
    initialize = try required("nvmlInit_v2", as: p2pnvml_call.self)
    shutDown = try required("nvmlShutdown", as: p2pnvml_call.self)
    count = try required("nvmlDeviceGetCount_v2", as: p2pnvml_count.self)
    handle = try required("nvmlDeviceGetHandleByIndex_v2", as: p2pnvml_handle.self)
    name = try required("nvmlDeviceGetName", as: p2pnvml_device_text.self)
    memory = try required("nvmlDeviceGetMemoryInfo", as: p2pnvml_device_memory.self)
    driverVersion = Self.function("nvmlSystemGetDriverVersion", of: library, as: p2pnvml_system_text.self)
    cudaVersion = Self.function("nvmlSystemGetCudaDriverVersion", of: library, as: p2pnvml_system_number.self)
    uuid = Self.function("nvmlDeviceGetUUID", of: library, as: p2pnvml_device_text.self)
    powerLimit = Self.function("nvmlDeviceGetEnforcedPowerLimit", of: library, as: p2pnvml_device_number.self)
    power = Self.function("nvmlDeviceGetPowerUsage", of: library, as: p2pnvml_device_number.self)
    load = Self.function("nvmlDeviceGetUtilizationRates", of: library, as: p2pnvml_device_load.self)
    temperature = Self.function("nvmlDeviceGetTemperature", of: library, as: p2pnvml_device_sensor.self)
    throttleReasons = Self.function(
      "nvmlDeviceGetCurrentClocksThrottleReasons", of: library, as: p2pnvml_device_bits.self)
    migMode = Self.function("nvmlDeviceGetMigMode", of: library, as: p2pnvml_device_mig.self)
    linkState = Self.function("nvmlDeviceGetNvLinkState", of: library, as: p2pnvml_device_link.self)
    linkRemote = Self.function("nvmlDeviceGetNvLinkRemotePciInfo_v2", of: library, as: p2pnvml_link_pci.self)
    pci = Self.function("nvmlDeviceGetPciInfo_v3", of: library, as: p2pnvml_device_pci.self)
    displayActive = Self.function("nvmlDeviceGetDisplayActive", of: library, as: p2pnvml_device_number.self)
    computeMode = Self.function("nvmlDeviceGetComputeMode", of: library, as: p2pnvml_device_number.self)
    persistenceMode = Self.function("nvmlDeviceGetPersistenceMode", of: library, as: p2pnvml_device_number.self)
    computeProcesses = Self.function(
      "nvmlDeviceGetComputeRunningProcesses_v3", of: library, as: p2pnvml_device_processes.self)
  }

  private static func function<Function>(
    _ symbol: String, of library: UnsafeMutableRawPointer, as type: Function.Type
  ) -> Function? {
    dlsym(library, symbol).map { unsafeBitCast($0, to: type) }
  }
}
