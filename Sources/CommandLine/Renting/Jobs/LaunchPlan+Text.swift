import Jobs
import Market
import NodeAPI
import NodeConsole
import NodeFiles
import Purchasing

/// The plan for a person.
extension LaunchPlan {
  private typealias Row = (label: String, text: String)

  var text: String { text(of: purchaseRows + absenceRows + fileRows) }

  /// Without the rows that are the same for most launches.
  var briefText: String {
    let details: Set<String> = ["terms", "steps", "keeps", "limits"]
    // A wallet's advance is a risk that the cost does not show.
    let hidden = isPaidByDeposit ? details : details.union(["risks"])
    return text(of: (purchaseRows + absenceRows + fileRows).filter { !hidden.contains($0.label) })
  }

  private func text(of rows: [Row]) -> String {
    let lines = rows.map { $0.label + String(repeating: " ", count: 9 - $0.label.count) + $0.text }
    return (lines + document.warnings).map(TerminalText.clean).joined(separator: "\n")
  }

  private var words: DocumentText { DocumentText(network: network, now: job.createdMs) }

  private func span(_ milliseconds: TimeSpan) -> String { DurationText.format(milliseconds) }

  private var purchaseRows: [Row] {
    let plan = document
    let words = words
    let machines = plan.nodes == 1 ? "" : "\(plan.nodes) machines with "
    let what =
      "\(machines)\(plan.gpus) x \(plan.gpuClass) from \(IdentifierPrefix.short(plan.provider)) "
      + "at \(words.money(plan.priceMicros)) per GPU-hour"
    let stepMicros = Billing.micros(hourly: plan.priceMicros * plan.gpus * Int64(plan.nodes), for: plan.stepMs)
    let billing =
      plan.terms?.earlyEnd == .timeUsed
      ? "you pay only for the time used" : "you pay for each step of \(span(plan.stepMs)) in full"
    let start = words.time.short(plan.startMs)
    let queued = "when its turn comes and a machine is free; until then it costs nothing, and your node has to run"
    return [
      plan.reusedJob.map { ("reuses", "the machine of job \($0): \(what)") } ?? ("buys", what),
      ("machine", plan.machine?.summary ?? "unknown"),
      ("speed", plan.machine?.speedText ?? "unknown"),
      ("image", image),
      ("terms", plan.terms?.summary(currency: network.currency) ?? "unknown"),
      ("starts", plan.isQueued ? queued : "by \(start), and should end \(words.time.short(plan.endMs))"),
      ("costs", "about \(words.cost(plan.expectedMicros)), at most \(words.cost(plan.budgetMicros)); \(billing)"),
      ("steps", "of \(span(plan.stepMs)) for \(words.cost(stepMicros))"),
    ] + lockRows + limitRows
  }

  private var limitRows: [Row] {
    guard let limits = document.machine?.limits?.summary else { return [] }
    return [("limits", limits)]
  }

  private var lockRows: [Row] {
    guard document.lockedMicros > 0 else { return [] }
    return [("locks", "up to \(words.money(document.lockedMicros)) in your wallet, and more for later steps")]
  }

  private var image: String {
    let isDefault = job.task.resources.allSatisfy { $0.image == nil }
    let name = isDefault ? "the provider's default" + (document.image.map { ", \($0)" } ?? "") : document.image
    let tools = TaskTools(job.task).names
    let installed = tools.isEmpty ? "" : "; \(tools.joined(separator: " and ")) will be installed if missing"
    return (name ?? "the provider's default") + installed
  }

  private var attendanceReason: String {
    guard let terms = document.terms else { return " (this provider's terms are unknown)" }
    guard terms.unattendedKeepMs != nil else { return " (this provider does not support it)" }
    let isOneStep = job.task.unattendedMs.map { $0 <= job.task.stepMs } ?? false
    guard isOneStep, isPaidByDeposit, terms.earlyEnd == .timeUsed else { return "" }
    return " (your wallet prepays only if --for is longer than a step of \(span(job.task.stepMs)))"
  }

  /// What happens while the renter's node is off, and at the end.
  private var absenceRows: [Row] {
    let plan = document
    let stop: Row = ("stops", "with SIGTERM, \(span(plan.graceMs)) before its time or budget runs out")
    guard plan.unattendedMs > 0, let keepMs = plan.terms?.unattendedKeepMs else {
      return [("needs", "your node running, because it cannot run unattended\(attendanceReason)"), stop]
    }
    let trial = plan.trialMs > 0 ? ", once the task has run for \(span(plan.trialMs))" : ""
    let isShort = plan.unattendedMs < job.task.workMs
    let isLimitedByFlags = job.task.unattendedMs ?? 0 < job.task.workMs
    let advice = isLimitedByFlags ? "use --for to plan for longer" : "more time is not available or not covered"
    let advance =
      "; your wallet prepays what your credit does not cover. What is not billed comes back, but a dishonest "
      + "provider can take the whole advance"
    let payment = isPaidByDeposit ? advance : ""
    return [
      ("runs", "for \(span(plan.unattendedMs)) without your node\(trial)" + (isShort ? "; \(advice)" : "")),
      ("risks", "\(words.cost(plan.entrustedMicros)) for time that your node cannot check\(payment)"),
      stop,
      ("keeps", "its outputs and its log for \(span(keepMs)) after the end, if the provider has space"),
    ]
  }

  private var fileRows: [Row] {
    let plan = document
    let files = "\(counted(plan.files, "file")), \(ByteText.format(plan.bytes))"
    let changes = plan.reusedJob == nil ? "" : "; only changes are copied"
    var rows: [Row] = [("sends", "\(files), which the provider can read\(changes)")]
    rows += job.task.mounts.map { ("from", $0.source) }
    if !plan.leftOut.isEmpty { rows.append(("ignores", plan.leftOut.excerpt)) }
    rows += (job.task.buckets ?? []).map { ("bucket", Self.text(of: $0)) }
    let others =
      job.task.fetchesNewFiles ? ", and up to 20 GB of other files that the task writes beside it" : ""
    return rows + [("fetches", job.task.outputs.joined(separator: ", ") + others)]
  }

  private static func text(of bucket: Bucket) -> String {
    let route =
      switch bucket.route {
      case .throughRenter: "through this computer"
      case .direct: "directly, with the credentials in --env"
      case .localFolder: "from a local folder, because the task names no store"
      }
    return
      "\(bucket.url), \(ByteText.format(bucket.bytes)), \(bucket.isWritable ? "read and written" : "read") \(route)"
  }
}
