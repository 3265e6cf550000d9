import Market
import NodeAPI
import NodeFiles
import Purchasing

/// The plan for a person.
extension ServicePlan {
  var text: String {
    let access = service.keyHash == nil ? "without a key" : "with a key"
    let heading = "\(isUpdate ? "updates" : "serves ")  \(service.name) at \(service.url), \(access)"
    let period = DurationText.format(service.budget.periodMs)
    let usual =
      sleeps
      ? "\(money(hourlyMicros)) an hour while awake, and in \(period)" : "about \(money(periodMicros)) in \(period),"
    let cost = "costs    \(usual) at most \(money(service.budget.micros))"
    let kept = ["The task has not changed, so its replicas keep running."]
    let lines =
      [heading, countRow, cost] + priceRow + firmRow + (keepsReplicas ? kept : machineRows + warnings) + budgetWarnings
    return lines.map(TerminalText.clean).joined(separator: "\n")
  }

  private var sleeps: Bool { version.scaling.sleepAfterMs != nil }
  private var periodMicros: Int64 { Billing.micros(hourly: hourlyMicros, for: service.budget.periodMs) }

  private var priceRow: [String] {
    guard let limit = version.limitedTask.resources.compactMap(\.hourlyMicros).max() else { return [] }
    return ["price    at most \(money(limit)) an hour for each machine, now and later; --max-price changes that"]
  }

  private var firmRow: [String] {
    guard version.firmCount > 0, let limit = version.firm.limitedTask.resources.compactMap(\.hourlyMicros).max() else {
      return []
    }
    return ["firm     \(version.firmCount) of the replicas, each at up to \(money(limit)) an hour"]
  }

  private var countRow: String {
    let scaling = version.scaling
    let growth =
      scaling.maximum > scaling.minimum ? ", and up to \(scaling.maximum) under load if the budget allows" : ""
    let sleep = scaling.sleepAfterMs.map { "; none after \(DurationText.format($0)) without requests" }
    return "replicas \(scaling.minimum)\(growth)\(sleep ?? "")"
  }

  private var machineRows: [String] {
    let rows = machines.map { plan, roundTripMs in
      "buys     \(plan.terms.gpus) x \(plan.terms.gpuClass) from \(IdentifierPrefix.short(plan.terms.provider)), "
        + "\(roundTripMs) ms away, \(money(plan.hourlyMicros)) an hour"
    }
    let image = version.task.resources[machines[0].plan.terms.choice].image
    let limits = Set(machines.compactMap { $0.plan.quote.machine?.limits?.summary })
    let limitRows = limits.sorted().map { "limits   \($0)" }
    let speedRows = machines.map(\.plan).map {
      "speed    at \(IdentifierPrefix.short($0.terms.provider)): \($0.quote.machine?.speedText ?? "unknown")"
    }
    return rows + Set(speedRows).sorted() + limitRows + [
      "image    \(image ?? "the provider's default")",
      "sends    \(counted(draft.fileCount, "file")), \(ByteText.format(draft.bytes))",
    ]
  }

  private var warnings: [String] {
    var warnings = ["The providers can read your files and all requests, and can falsify answers."]
    if let addressWarning { warnings.append(addressWarning) }
    if machines.map(\.plan).contains(where: lacksFirmFallback) {
      warnings.append("No firm machine is within the price limit, so an interruption can take the service down.")
    }
    if waitsForMachine {
      warnings.append("No machine is free now. The update waits for one, and the old version keeps serving.")
    }
    if isUpdate {
      warnings.append("The old replicas' leases end early. Providers that do not bill by use charge them in full.")
    } else if machines.count < version.scaling.minimum {
      warnings.append(
        "Too few providers have a free machine. The other replicas share a provider if they can, and otherwise wait.")
    }
    return (warnings + draft.warnings + machines.map(\.plan).flatMap(paymentWarnings)).distinct()
  }

  private func lacksFirmFallback(_ plan: PurchasePlan) -> Bool {
    guard let interruptible = plan.quote.interruptible else { return false }
    let limit = version.limitedTask.resources[plan.terms.choice].hourlyMicros ?? .max
    return interruptible.firmPriceMicros.map { $0 * plan.terms.gpus > limit } ?? true
  }

  private var budgetWarnings: [String] {
    guard periodMicros > service.budget.micros else { return [] }
    let stepMs = version.task.stepMs
    let lastingMs = Billing.milliseconds(boughtWith: service.budget.micros, at: hourlyMicros) / stepMs * stepMs
    let lasting = DurationText.brief(lastingMs) + (sleeps ? " awake" : "")
    return ["The budget lasts about \(lasting). The replicas stop after that."]
  }

  private func paymentWarnings(about plan: PurchasePlan) -> [String] {
    let provider = IdentifierPrefix.short(plan.terms.provider)
    let prepayment = plan.quote.deposit?.prepaymentNote(provider: provider, currency: service.currency)
    let sharingCount = (version.scaling.minimum + machines.count - 1) / machines.count
    let lastingMs = Billing.milliseconds(boughtWith: plan.payableMicros, at: plan.hourlyMicros * Int64(sharingCount))
    let lasting = DurationText.brief(lastingMs)
    let sharing = sharingCount > 1 ? " for \(sharingCount) replicas" : ""
    let credit =
      "Your credit with \(provider) lasts \(lasting)\(sharing). The service pauses there after that, unless you pay."
    let notes = plan.quote.interruptionNotes(currency: service.currency)
    return notes + plan.warnings + [plan.quote.isPaidByWallet ? prepayment : credit].compactMap { $0 }
  }
}
