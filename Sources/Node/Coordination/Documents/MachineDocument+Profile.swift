import Channels
import Leases
import NodeAPI
import Profiles

extension MachineDocument {
  /// What comes with this many GPUs of a machine.
  package init(_ machine: MachineProfile, gpus: Int32) {
    self.init(gpus: Int64(gpus), perGPU: MachineDocument(oneGPUOf: machine), offeredDriver: nil, isProbed: false)
  }

  private init(oneGPUOf machine: MachineProfile) {
    self.init(gpus: 1)
    largestMachineGpus = machine.largestMachineGPUs.map { Int64($0) }
    millicores = machine.millicoresPerGPU.map { Int64($0) }
    memoryMib = machine.memoryMiBPerGPU.map { Int64($0) }
    diskMib = machine.diskMiBPerGPU.map { Int64($0) }
    downloadMbps = machine.downloadMbps.map { Int64($0) }
    uploadMbps = machine.uploadMbps.map { Int64($0) }
    driver = machine.driver
    cuda = machine.cuda
    images = machine.images
    speed = machine.speed
    limits = machine.limits
    architecture = machine.architecture
    fitsPackages = machine.fitsPackages
    let measuredNames = machine.measured.map(\.rawValue)
    measured = Figure.allCases.filter { measuredNames.contains($0.rawValue) }
  }
}

extension ProviderTermsDocument {
  package init(_ terms: ProfileTerms) {
    let earlyEnd: EarlyEnd? =
      switch terms.earlyEnd {
      case .wholeWindow: .wholeWindow
      case .timeUsed: .timeUsed
      case nil: nil
      }
    let payments = ProfileTerms.PaymentKind.allCases.filter(terms.paymentKinds.contains).map(\.rawValue)
    self.init(
      requiresCover: terms.requiresCover, creditMicros: terms.creditMicros, earlyEnd: earlyEnd, payments: payments)
    depositChain = terms.deposits.map { KnownChain.name(of: $0.asset.chainID) }
    takesLightning = terms.takesLightning
    resaleFeeBasisPoints = terms.resale?.feeBasisPoints
    takesPledges = terms.resale?.takesPledges
    pauseRestarts = terms.traits.contains(.pauseRestarts)
    connectsLeases = terms.traits.contains(.connectsLeases)
    reportsActivity = terms.traits.contains(.reportsActivity)
    keepsDisks = terms.traits.contains(.keepsDisks)
    unattendedKeepMs = terms.unattendedKeepMilliseconds
  }
}
