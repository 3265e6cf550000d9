import Market
import WorkerProtocol

/// The only place that words a rental's conditions. Commands, notices and the page print them.
package struct RentalConditions {
  /// How long the other party gets to sign an end before its missing signature is worth mentioning.
  private static let signingMs: TimeSpan = 60_000

  /// An earlier lease whose files did not pass to the current one.
  package var strandedFiles: LeaseDocument?
  /// The extension that should have followed the machine's last lease.
  package var failedExtension: LeaseDocument?
  /// When a lease starts that does not get the machine's files.
  package var restartMs: Timestamp?

  private let rental: RentalDocument
  private let nowMs: Timestamp

  package init(of rental: RentalDocument, nowMs: Timestamp) {
    self.rental = rental
    self.nowMs = nowMs
  }

  /// The most urgent first.
  package var all: [RentalCondition] {
    let course = [ended, waiting, interruption, endsSoon, idle, extensionFailure, emptyStart]
    let found = (course + [pause, objection] + machine + [report, files]).compactMap(\.self)
    return RentalCondition.Severity.allCases.flatMap { severity in found.filter { $0.severity == severity } }
  }

  private var lease: LeaseDocument { rental.current }
  private var isRenter: Bool { lease.role != .provider }

  // MARK: Its course

  private var ended: RentalCondition? {
    guard lease.isOver, let reason = lease.reason else { return nil }
    if reason.hasSuffix(": \(IdleLimit.endNote)") {
      return RentalCondition(.ended, .info, "It ended because it was idle.")
    }
    if lease.isLapsed {
      return RentalCondition(.ended, .problem, "The booking has lapsed, and nothing is owed for it (\(reason)).")
    }
    if isRenter, lease.state == .failed, let speed = lease.speed, speed.verdict == .missed {
      let finding = speed.text(promised: lease.machine?.speed)
      return RentalCondition(.ended, .problem, "This machine was too slow. You owe nothing for it. It \(finding).")
    }
    let ownPart = "the \(lease.role.rawValue) "
    let isOwnEnd = reason.hasPrefix(ownPart + "ended it")
    if isOwnEnd, isRenter, lease.setup?.isForJob == true {
      return RentalCondition(.ended, .info, "Its job has left it.")
    }
    let text = isOwnEnd ? "You " + reason.dropFirst(ownPart.count) : reason
    let isDisputed = lease.isAgreed == false && nowMs - rental.endMs > Self.signingMs
    let isPlanned = isOwnEnd || lease.isGivenBack || lease.ending?.isDeliberate == true
    let remark = isDisputed ? " (not signed by both sides)" : ""
    return RentalCondition(.ended, isPlanned ? .info : .problem, Self.sentence(text + remark))
  }

  private var waiting: RentalCondition? {
    guard !lease.isOver else { return nil }
    if lease.byHand { return RentalCondition(.byHand, .info, "The provider hands over this machine manually.") }
    if let reason = lease.reason, lease.interruptionMs == nil {
      return RentalCondition(.waiting, .info, Self.sentence(reason))
    }
    return lease.isEnding ? RentalCondition(.ending, .info, "It is being ended.") : nil
  }

  private var interruption: RentalCondition? {
    guard let noticeMs = lease.interruptionNoticeMs, !lease.isOver else { return nil }
    guard lease.interruptionMs != nil else {
      let notice = DurationText.format(noticeMs)
      return RentalCondition(.interruptible, .info, "It is interruptible, with \(notice) of notice.")
    }
    return RentalCondition(.interrupted, .warning, at: rental.endMs) {
      "The provider is interrupting it. The machine stops \($0), and is free of charge until then."
    }
  }

  /// A job extends its machine, or gives it up, by itself.
  private var endsSoon: RentalCondition? {
    let isRunning = lease.state == .ready && lease.interruptionMs == nil && !lease.isEnding
    guard isRenter, isRunning, lease.setup?.isForJob != true, nowMs >= rental.endMs - rental.warningLeadMs else {
      return nil
    }
    let advice = "To extend it: p2pnode extend \(rental.name) by 1h"
    return RentalCondition(.endsSoon, .warning, at: rental.endMs, advice: advice) {
      "It ends \($0), and your programs with it."
    }
  }

  private var idle: RentalCondition? {
    lease.idleEndMs.map { endMs in
      RentalCondition(.idle, .warning, at: endMs, advice: "To keep it: p2pnode ssh \(rental.name)") {
        "It is idle, and ends \($0) unless you use it."
      }
    }
  }

  private var extensionFailure: RentalCondition? {
    guard let failedExtension, failedExtension.state == .failed, !lease.isOver else { return nil }
    let isOwnChoice = failedExtension.isCancelled && isRenter
    let cause = failedExtension.reason.map { " (\($0))" } ?? ""
    return RentalCondition(.extensionFailed, isOwnChoice ? .info : .warning, at: rental.endMs) {
      "An extension \(isOwnChoice ? "was cancelled" : "has failed\(cause)"), so the machine stops \($0)."
    }
  }

  private var emptyStart: RentalCondition? {
    guard isRenter, let restartMs else { return nil }
    return RentalCondition(.startsEmpty, .warning, at: restartMs, advice: "To end it: p2pnode end \(rental.name)") {
      "Further hours are booked from \($0). They start with an empty machine."
    }
  }

  // MARK: Money

  private var pause: RentalCondition? {
    let payer = isRenter ? "you pay" : "its renter pays"
    let payment = isRenter ? "To pay: p2pnode pay \(IdentifierPrefix.short(lease.counterparty))" : nil
    if let deadline = lease.coverDeadlineMs {
      let sum = lease.coverDueMicros.map { " \(Decimal.format(micros: $0)) \(lease.currency)" } ?? ""
      let isPaid = lease.coverDueMicros == 0
      let remedy = isPaid ? "the provider confirms your payment" : "\(payer)\(sum) for it"
      return RentalCondition(.paused, .warning, at: deadline, advice: isPaid ? nil : payment) {
        "The booking will be cancelled \($0) unless \(remedy)."
      }
    }
    guard let reading = lease.reading, let deadline = reading.deadlineMs else { return nil }
    let remedy: String
    var advice: String?
    if reading.pauseReason != .credit {
      let isCutOff = lease.path?.carriesShells == false
      remedy = isCutOff ? "the two nodes can connect again." : "the renter's node signs for its usage."
    } else if let problem = reading.paymentProblem {
      remedy = "it is paid. \(problem)"
    } else {
      remedy = "\(payer)."
      advice = payment
    }
    guard lease.state == .paused else {
      return RentalCondition(.paused, .warning, at: deadline, advice: advice) {
        "It may be paused as early as \($0) unless \(remedy)"
      }
    }
    return RentalCondition(.paused, .problem, at: min(deadline, lease.endMs), advice: advice) {
      "It will be ended \($0) unless \(remedy)"
    }
  }

  private var objection: RentalCondition? {
    lease.reading?.objection.map { objection in
      let advice = "To accept the charge for that time: p2pnode lease \(lease.name) sign"
      return RentalCondition(.unsigned, .warning, "Your node has not signed a charge: \(objection).", advice: advice)
    }
  }

  // MARK: The machine

  private var machine: [RentalCondition?] {
    let silence = RentalCondition(
      .silent, .problem, "The machine does not answer. Time in which it is off is not billed.")
    let offline = RentalCondition(
      .offline, .problem,
      "The machine has lost its internet access, and its provider has been told. It keeps running and is billed.",
      advice: "To leave: p2pnode end \(rental.name)")
    let fullDisk = RentalCondition(
      .diskFull, .warning, "Its disk is almost full, so downloads and saved results may fail.",
      advice: "To see what takes the space: p2pnode ssh \(rental.name) du -xhd 2 /workspace")
    return [
      lease.use?.isDiskAlmostFull == true ? fullDisk : nil,
      lease.isSilent ? silence : lease.path?.problem.map { RentalCondition(.path, .warning, $0) },
      lease.isOffline ? offline : nil,
      lease.download.map { RentalCondition(.download, $0.isOverdue ? .problem : .info, Self.sentence($0.text)) },
      lease.imageProblem.map { RentalCondition(.image, .problem, Self.sentence("Your image is not running: \($0)")) },
      lease.outOfMemoryText.map { RentalCondition(.outOfMemory, .problem, $0) },
      filesLost,
    ]
  }

  private var filesLost: RentalCondition? {
    guard let lossMs = lease.filesLostMs else { return nil }
    let mayLeave = isRenter && !lease.isOver
    let advice = mayLeave ? "To leave, and owe nothing for the rest: p2pnode end \(rental.name)" : nil
    return RentalCondition(.filesLost, .problem, at: lossMs, advice: advice) {
      "Its files were lost, and it started empty \($0)." + (mayLeave ? " A workspace returns to its last save." : "")
    }
  }

  private var report: RentalCondition? {
    lease.problem.map { problem in
      RentalCondition(
        .reported, .warning, Self.sentence("\(isRenter ? "You have reported" : "Its renter reports"): \(problem)"))
    }
  }

  private var files: RentalCondition? {
    guard isRenter else { return nil }
    let holder = strandedFiles ?? lease
    guard !holder.areFilesGone else {
      return RentalCondition(.files, .info, "The provider has removed /workspace.")
    }
    guard let endMs = holder.fetchEndMs else { return nil }
    let fetching = "To fetch them: p2pnode ssh \(rental.name) tar -C /workspace -c . > files.tar"
    guard strandedFiles != nil else {
      return RentalCondition(.files, .info, at: endMs, advice: fetching) {
        "Your files stay until \($0), unless the provider needs the space."
      }
    }
    return RentalCondition(.files, .warning, at: endMs, advice: fetching) {
      "Its earlier machine was stopped, and those files stay until \($0), unless the provider needs the space. "
        + "Until then, the name \(rental.name) leads to them, and \(lease.name) to the new machine."
    }
  }

  private static func sentence(_ text: String) -> String {
    text.prefix(1).uppercased() + text.dropFirst() + (text.hasSuffix(".") ? "" : ".")
  }
}
