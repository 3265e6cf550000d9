import Accounts
import NodeCore
import Payments
import Profiles
import ProviderTerms
import WorkerProtocol

/// Derives the machines and terms in this node's profile from the worker's reports and the owner's settings.
package struct ProviderListing: Sendable {
  /// What the profile should say.
  package struct Change: Equatable, Sendable {
    /// Nil while the worker has not described the machine. The profile then keeps what it has.
    package var machines: [MachineProfile]?
    package var terms: ProfileTerms
    /// Nil while the worker has not said what it runs. The profile then keeps what it has.
    package var traits: Set<ProfileTerms.Trait>?
    /// The traits that depend on the worker's version, which it shows only after its trial lease. The profile keeps what
    /// it has of those that are missing.
    package var abilities: [ProfileTerms.Trait: Bool] = [:]
    /// Whether the node is known to sell. One that only rents publishes no terms.
    var isProvider: Bool
    var name: String?

    private static let possibleAbilities: Set<ProfileTerms.Trait> = [.reportsActivity, .keepsDisks]

    package func apply(to profile: inout Profile) {
      profile.name = name
      if let machines { profile.machines = machines }
      guard isProvider || profile.terms != nil else { return }
      let formerTraits = profile.terms?.traits ?? []
      profile.terms = terms
      let presentAbilities = Self.possibleAbilities.filter { abilities[$0] ?? formerTraits.contains($0) }
      profile.terms?.traits = (traits ?? formerTraits).subtracting(Self.possibleAbilities).union(presentAbilities)
    }
  }

  package var declared: ProfileSettings
  package var hasOffered = false
  /// The deposits that the wallet takes.
  package var deposits: ChannelTerms?
  package var takesLightning = false
  private var last: Change?

  package init(declared: ProfileSettings) { self.declared = declared }

  /// What the profile should say now; nil when that is the same as at the last call.
  ///
  /// - Parameter strangers: what a node may buy that this one has never dealt with.
  package mutating func takeChange(machine: WorkerMachine, policy: MoneyPolicy, strangers: CreditLimits.Allowance)
    -> Change?
  {
    let machines = policy.hasWorker ? machines(of: machine) : declared.classes.map(declared.machine(of:))
    var terms = Self.terms(policy, strangers: strangers)
    terms.deposits = deposits
    terms.takesLightning = takesLightning
    terms.resale = policy.hasWorker ? policy.resale : nil
    terms.unattendedKeepMilliseconds = policy.hasWorker ? policy.keepFilesMilliseconds : nil
    var change = Change(machines: machines, terms: terms, isProvider: hasOffered || machines?.isEmpty == false)
    change.name = declared.name
    if machine.isKnown || !policy.hasWorker {
      change.traits = machine.cluster == nil ? [] : [.pauseRestarts, .connectsLeases]
    }
    if let specification = machine.anySpecification {
      change.abilities[.reportsActivity] = specification.reportsActivity
      change.abilities[.keepsDisks] = specification.keepsDisks && machine.cluster == nil
    }
    guard change != last else { return nil }
    last = change
    return change
  }

  private func machines(of machine: WorkerMachine) -> [MachineProfile]? {
    let profiles = machine.idsByClass.keys.sorted().compactMap { gpuClass -> MachineProfile? in
      guard let specification = machine.specification(of: gpuClass) else { return nil }
      var profile = declared.machine(of: gpuClass)
      profile.largestMachineGPUs = UInt32(clamping: machine.largestMachine(of: gpuClass))
      profile.overlay(specification)
      profile.speed = machine.speed(of: gpuClass)
      return profile
    }
    return profiles.isEmpty ? nil : profiles
  }

  /// What is left of a nearly spent budget for strangers changes every minute, so it is stated as no credit.
  private static func terms(_ policy: MoneyPolicy, strangers: CreditLimits.Allowance) -> ProfileTerms {
    let hasCredit = strangers == .any
    return ProfileTerms(
      requiresCover: !hasCredit, creditMicros: hasCredit ? policy.strangerMicros : 0,
      earlyEnd: policy.hasWorker ? policy.earlyEnd : .wholeWindow,
      paymentKinds: Set(policy.methods.map { ProfileTerms.PaymentKind($0) }))
  }
}

extension MachineProfile {
  /// Replaces declared figures with those that the worker has measured.
  fileprivate mutating func overlay(_ specification: MachineSpecification) {
    func amount(_ value: Int64?) -> UInt32? { value.flatMap { $0 > 0 ? UInt32(clamping: $0) : nil } }
    func version(_ text: String?) -> String? { text.flatMap { Self.isVersion($0) ? $0 : nil } }
    let perGPU = specification.perGpu
    // Rounded up, so that `--disk 256` satisfies a bid for 256 GB. The worker makes the disk as large as was promised.
    let diskMiB = perGPU.diskBytes.map { ($0 &- 1) >> 20 + 1 }
    measure(.cores, \.millicoresPerGPU, amount(perGPU.milliCpus))
    measure(.memory, \.memoryMiBPerGPU, amount(perGPU.memoryBytes.map { $0 >> 20 }))
    measure(.disk, \.diskMiBPerGPU, amount(diskMiB))
    measure(.driver, \.driver, version(perGPU.driver))
    measure(.cuda, \.cuda, version(perGPU.cuda))
    // A registry may be slower than the line, so the owner's own figure stays if it is higher.
    if specification.downloadMbps ?? 0 > downloadMbps ?? 0 {
      measure(.bandwidth, \.downloadMbps, specification.downloadMbps)
    }
    images = specification.images
    limits = specification.limits
    architecture = specification.architecture
    fitsPackages = specification.fitsPackages == true
  }

  private mutating func measure<Value>(_ figure: Figure, _ field: WritableKeyPath<Self, Value?>, _ value: Value?) {
    guard let value else { return }
    self[keyPath: field] = value
    measured.insert(figure)
  }
}

extension ProfileTerms.PaymentKind {
  fileprivate init(_ method: PaymentMethod) {
    switch method.kind {
    case .bitcoin: self = .bitcoin
    case .lightning: self = .lightning
    case .token: self = .token
    case .bank: self = .bank
    case .other: self = method.isBankTransfer ? .bank : .other
    }
  }
}
