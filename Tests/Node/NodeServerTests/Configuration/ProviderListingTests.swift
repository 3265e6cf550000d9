import Accounts
import Market
import NodeCore
import Payments
import Profiles
import Testing
import WorkerProtocol

@testable import Coordination
@testable import NodeServer

@Suite("What a provider puts in its profile")
struct ProviderListingTests {
  private static let declarations = """
    profile:
      download_mbps: 900
      classes: [a100-sxm-80g]
      cores: 12
      memory: 64g
      driver: 570.10
      cuda: 12.10
    """
  private static let specification = MachineSpecification(
    perGpu: ResourcesDocument(milliCpus: 8000, memoryBytes: 60 << 30, diskBytes: 256_000_000_000, driver: "580.65.06"),
    maximumDiskBytes: 300_000_000_000, images: ["registry.example/python:3.12"])

  private var listing = ProviderListing(declared: ProfileSettings())
  private var machine: WorkerMachine
  private var policy = MoneyPolicy()
  private var profile = Profile()

  init() throws { machine = WorkerMachine(try SettingsDirectory().genesis) }

  /// Applies what has changed to the profile, and returns whether anything has.
  @discardableResult
  private mutating func publish(strangers: CreditLimits.Allowance = .any) -> Bool {
    let change = listing.takeChange(machine: machine, policy: policy, strangers: strangers)
    change?.apply(to: &profile)
    return change != nil
  }

  private mutating func report(_ condition: MachineStatus.Condition, _ specification: MachineSpecification? = nil) {
    let gpus = (1...4).map { LeasedGPUDocument(id: "GPU-\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559) }
    var status = MachineStatus(condition)
    status.specification = specification
    policy.hasWorker = true
    machine.update(MachineReport(gpus: gpus, running: [:], status: status), now: .zero)
  }

  @Test("measured figures replace declared ones, and bandwidth stays declared")
  mutating func measured() throws {
    listing.declared = try SettingsDirectory(Self.declarations).settings().profile
    report(.ready, Self.specification)
    publish()
    let published = try #require(profile.machine(of: "h100-sxm-80g"))
    #expect(profile.machines.count == 1 && published.largestMachineGPUs == 4)
    #expect(published.millicoresPerGPU == 8000 && published.memoryMiBPerGPU == 61_440)
    #expect(published.diskMiBPerGPU == 244_141, "256 GB, as a bid would round it")
    #expect(published.driver == "580.65.06" && published.cuda == "12.10" && published.downloadMbps == 900)
    #expect(published.measured == [.cores, .memory, .disk, .driver] && published.images == Self.specification.images)
  }

  @Test("a bank account in the market's currency is listed as bank")
  mutating func bankTransfer() {
    var transfer = PaymentMethod(.other, address: "routing 021000021, account 1234567", currency: "USD")
    transfer.holder = "Example Inc"
    policy.methods = [transfer]
    report(.ready, Self.specification)
    publish()
    #expect(profile.terms?.paymentKinds == [.bank])
  }

  @Test("a restart of the worker or of the node changes nothing")
  mutating func restarts() throws {
    report(.ready, Self.specification)
    publish()
    let before = profile
    report(.testing)
    let hasChanged = publish()
    #expect(!hasChanged)
    listing = ProviderListing(declared: ProfileSettings())
    machine = WorkerMachine(try SettingsDirectory().genesis)
    publish()
    report(.testing)
    publish()
    #expect(profile == before && !profile.machines.isEmpty)
  }

  @Test("without a worker the declared figures are published as such, until they are removed")
  mutating func declared() throws {
    listing.declared = try SettingsDirectory(Self.declarations).settings().profile
    publish()
    let published = try #require(profile.machine(of: "a100-sxm-80g"))
    #expect(published.millicoresPerGPU == 12_000 && published.memoryMiBPerGPU == 61_036 && published.measured.isEmpty)
    #expect(published.driver == "570.10" && published.cuda == "12.10")
    listing.declared = ProfileSettings()
    publish()
    #expect(profile.machines.isEmpty)
  }

  @Test("terms appear with the first offer, and follow the settings and the budget for strangers")
  mutating func terms() {
    publish()
    #expect(profile == Profile())
    listing.hasOffered = true
    publish()
    #expect(
      profile.terms
        == ProfileTerms(requiresCover: false, creditMicros: 20_000_000, earlyEnd: .wholeWindow, paymentKinds: []))
    policy.methods = [PaymentMethod(.other, address: "cash", currency: "USD")]
    publish(strangers: .upTo(micros: 7))
    #expect(
      profile.terms
        == ProfileTerms(requiresCover: true, creditMicros: 0, earlyEnd: .wholeWindow, paymentKinds: [.other]))
    let hasChanged = publish(strangers: .upTo(micros: 6))
    #expect(!hasChanged)
    policy.hasWorker = true
    publish()
    #expect(profile.terms?.earlyEnd == .timeUsed)
  }

  @Test(
    "a wrong declaration is refused by its name",
    arguments: [
      ("{cores: 8}", "profile.classes"), ("{classes: [b9000]}", "profile.classes"), ("{memory: 64}", "profile.memory"),
      ("{disk: 99999999g}", "profile.disk"), ("{cuda: latest}", "profile.cuda"),
      ("{upload_mbps: 0}", "profile.upload_mbps"),
    ])
  func refusals(settings: String, name: String) {
    let error = #expect(throws: ConfigurationError.self) { try SettingsDirectory("profile: \(settings)").settings() }
    #expect(error?.description.contains(name) == true)
  }
}
