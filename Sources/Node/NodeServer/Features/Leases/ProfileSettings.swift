import Coordination
import Market
import NodeAPI
import Profiles

extension ProfileSettings: SettingsSection {
  init(_ layers: ConfigurationLayers, genesis: Genesis) throws(ConfigurationError) {
    self.init()
    func count(_ key: ConfigurationKey) throws(ConfigurationError) -> UInt32? {
      try layers.number(key).map { UInt32(clamping: $0) }
    }
    func mebibytes(_ key: ConfigurationKey) throws(ConfigurationError) -> UInt32? {
      try layers.value(key) { MemoryText.parse($0).flatMap { UInt32(exactly: $0) } }
    }
    func version(_ key: ConfigurationKey) throws(ConfigurationError) -> String? {
      try layers.value(key) { MachineProfile.isVersion($0) ? $0 : nil }
    }
    name = try layers.value(Self.nameKey) { Profile.isName($0) ? $0 : nil }
    figures.downloadMbps = try count(Self.download)
    figures.uploadMbps = try count(Self.upload)
    figures.largestMachineGPUs = try count(Self.gpus)
    figures.millicoresPerGPU = try count(Self.cores).map { $0 * 1000 }
    figures.memoryMiBPerGPU = try mebibytes(Self.memory)
    figures.diskMiBPerGPU = try mebibytes(Self.disk)
    figures.driver = try version(Self.driver)
    figures.cuda = try version(Self.cuda)
    classes = Set(try layers.values(Self.classList) { genesis.gpuClass(named: $0) == nil ? nil : $0 }).sorted()
    guard classes.count <= Profile.maximumMachines else {
      throw layers.refusal(of: Self.classList, because: "a profile can list at most \(Profile.maximumMachines) classes")
    }
    if !layers.isSet(.worker), classes.isEmpty, figures != MachineProfile(gpuClass: "") {
      throw layers.refusal(of: Self.classList, because: "the other profile settings require it when there is no worker")
    }
  }

  // MARK: Keys

  private static let aSize = "a size with a unit, such as 64g"

  private static let download = number("download_mbps", upTo: 10_000_000, "The site's download bandwidth in Mbit/s")
  private static let upload = number("upload_mbps", upTo: 10_000_000, "The site's upload bandwidth in Mbit/s")
  private static let classList = ConfigurationKey.live(
    "profile.classes", kind: .list, allowed: "a list of the market's GPU classes",
    "Without a worker: the classes that the profile describes")
  private static let gpus = number(
    "gpus_per_machine", upTo: 1024, "Without a worker: the largest number of GPUs in one machine")
  private static let cores = number("cores", upTo: 4096, "CPU cores per GPU, unless a worker measures them")
  private static let memory = ConfigurationKey.live(
    "profile.memory", allowed: aSize, "RAM per GPU, unless a worker measures it")
  private static let disk = ConfigurationKey.live(
    "profile.disk", allowed: aSize, "Disk space per GPU, unless a worker measures it")
  private static let driver = ConfigurationKey.live(
    "profile.driver", allowed: "a version such as 570.86.15", "The GPU driver version, unless a worker detects it")
  private static let cuda = ConfigurationKey.live(
    "profile.cuda", allowed: "a version such as 12.8", "The newest supported CUDA version, unless a worker detects it")

  private static let nameKey: ConfigurationKey = .live(
    "profile.name", allowed: "up to 32 ASCII letters, digits, spaces and .-_'&",
    "The name that renters see beside your id")

  static let keys = [nameKey, download, upload, classList, gpus, cores, memory, disk, driver, cuda]

  private static func number(_ name: String, upTo maximum: Int64, _ summary: String) -> ConfigurationKey {
    .live("profile.\(name)", in: 1...maximum, summary)
  }
}
