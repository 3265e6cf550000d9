import Market
import WorkerCore
import WorkerProtocol

/// The machines that wait for a trial lease, and the owner who waits for their results.
struct TrialQueue: Sendable {
  /// How many trials run at once, which bounds the load on the API server and on image registries.
  static let maximumRunning = 8

  var waiting: [MachineName] = []
  var running: Set<MachineName> = []
  /// The machines whose results the owner still waits for; nil when nobody has asked.
  var awaited: Set<MachineName>?
  var answers: [MachineName: [CheckFinding]] = [:]

  mutating func noteAnswer(of name: MachineName, _ findings: [CheckFinding]) {
    if awaited?.remove(name) != nil { answers[name] = findings }
  }
}

/// Checking the machines of a cluster.
extension ClusterCore {
  /// Answers a machine's check at once if that needs no pod, and otherwise lets it wait for its turn.
  mutating func check(_ name: MachineName, _ scope: CheckScope, now: Timestamp, into effects: inout [ClusterEffect]) {
    guard let member = members[name] else { return }
    let hasFailed = member.facts?.prerequisites(settings).firstFailure != nil
    if scope == .prerequisites || hasFailed {
      return tell(name, .checked(result(for: member, adding: [], gpus: nil)), now: now, into: &effects)
    }

    let former = members[name]?.formerTrial.take()
    guard let former, let facts = member.facts, former.fingerprint == fingerprint(of: facts),
      (0..<MachineHealth.trialInterval).contains(now - former.timeMs)
    else { return trials.waiting.append(name) }
    let passed = result(for: member, adding: former.findings, gpus: facts.gpus.map(\.id))
    tell(name, .checked(passed), now: now, into: &effects)
  }

  mutating func startTrials(into effects: inout [ClusterEffect]) {
    guard !trials.waiting.isEmpty else { return }
    var index = 0
    while trials.running.count < TrialQueue.maximumRunning, index < trials.waiting.count {
      let name = trials.waiting[index]
      // A check exits once every machine has answered. It would abandon the pods of a retry, which hold GPUs.
      let isChecked = settings.role == .check && trials.answers[name] != nil
      guard !isChecked, let member = members[name], let facts = member.facts, member.canBeTried else {
        index += 1
        continue
      }
      trials.waiting.remove(at: index)
      trials.running.insert(name)
      effects.append(.trial(name, facts, gpus: member.freeGPUs))
    }
  }

  mutating func finishTrial(
    on name: MachineName, _ findings: [CheckFinding], gpus: [String], now: Timestamp,
    into effects: inout [ClusterEffect]
  ) {
    trials.running.remove(name)
    guard let member = members[name] else { return }
    let hasPassed = findings.firstFailure == nil
    if hasPassed { members[name]?.hasUserNamespaces = findings.contains(PodTrial.mapped) }
    let passed = member.facts.map { PassedTrial(timeMs: now, fingerprint: fingerprint(of: $0), findings: findings) }
    effects.append(.saveTrial(name, hasPassed && !findings.contains(.sparedGPUs) ? passed : nil))
    tell(name, .checked(result(for: member, adding: findings, gpus: gpus)), now: now, into: &effects)
  }

  mutating func requestTrials(now: Timestamp, into effects: inout [ClusterEffect]) {
    let names = members.filter(\.value.canBeTried).keys.sorted()
    trials.awaited = Set(names)
    trials.answers = [:]
    for name in names {
      members[name]?.formerTrial = nil
      // A machine's first trial has just been asked for or begun, and need not be repeated.
      let isBeingTried = trials.waiting.contains(name) || trials.running.contains(name)
      let isFirst = members[name]?.status.condition == .testing
      if !(isBeingTried && isFirst) { tell(name, .trialRequested, now: now, into: &effects) }
    }
  }

  mutating func answerOwnerIfDone(into effects: inout [ClusterEffect]) {
    guard let awaited = trials.awaited, !awaited.contains(where: { members[$0]?.canBeTried == true }) else { return }
    trials.awaited = nil
    effects.append(.answerOwner(findingsForOwner))
  }

  /// The findings of all machines. Equal ones are joined, so that a large cluster is as readable as a small one.
  private var findingsForOwner: [CheckFinding] {
    let listed = listedMembers
    guard !listed.isEmpty else { return [Self.noMachineFinding] }
    var order: [CheckFinding] = []
    var machines: [CheckFinding: [MachineName]] = [:]
    for (name, member) in listed {
      let untried = CheckFinding(
        "machine", trials.answers.isEmpty ? .failed : .warning, member.status.condition.sentence)
      for var finding in trials.answers[name] ?? [untried] {
        finding.speeds = nil
        finding.record = nil
        if machines[finding] == nil { order.append(finding) }
        machines[finding, default: []].append(name)
      }
    }
    return order.map { finding in
      let names = machines[finding] ?? []
      let others = names.count > 3 ? " and \(names.count - 3) more" : ""
      var joined = finding
      joined.detail += " (\(names.prefix(3).map(\.description).joined(separator: ", "))\(others))"
      return joined
    }
  }

  static var noMachineFinding: CheckFinding {
    let fix = "kubectl label node NAME \(ClusterLabel.forSale)=true"
    return CheckFinding("machines", .failed, "no machine is labelled for sale", fix: fix)
  }

  private func result(for member: ClusterMember, adding findings: [CheckFinding], gpus: [String]?) -> MachineCheckResult
  {
    var result = MachineCheckResult(findings: findings, fingerprint: member.facts?.fingerprint ?? "", triedGPUs: gpus)
    guard let facts = member.facts else { return result }
    result.findings = facts.prerequisites(settings) + findings
    let share = facts.share(settings)
    // A machine has the owner's first image once a trial has run there.
    let images = settings.images.prefix(1).filter(ImageName.isPublic)
    result.specification = MachineSpecification(perGpu: share, maximumDiskBytes: share.diskBytes ?? 0, images: images)
    result.specification?.limits = settings.limits
    result.specification?.architecture = facts.architecture
    result.specification?.fitsPackages = facts.driverFit(settings) != nil
    return result
  }

  /// A trial proves nothing about other settings. In particular, it may have passed only because a risk was accepted.
  private func fingerprint(of facts: MachineFacts) -> String {
    Fingerprint.of([facts.fingerprint, "\(settings)"])
  }
}

extension ClusterMember {
  fileprivate var canBeTried: Bool { facts?.takesLeases == true && core.machine.wishes.drainReason == nil }
}
