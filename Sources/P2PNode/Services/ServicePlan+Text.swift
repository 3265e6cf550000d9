import Market
import NodeAPI
import NodeConsole
import Purchasing

/// The plan for a person.
extension ServicePlan {
  var text: String {
    let access = service.keyHash == nil ? "without a key" : "with a key"
    let heading = "\(isUpdate ? "updates" : "serves ")  \(service.name) at \(service.url), \(access)"
    let period = DurationText.format(milliseconds: service.budget.periodMs)
    let cost = "costs    about \(money(periodMicros)) in \(period), at most \(money(service.budget.micros))"
    let kept = ["The task has not changed, so its replicas keep running."]
    let lines = [heading, countRow, cost] + (keepsReplicas ? kept : machineRows + warnings) + budgetWarnings
    return lines.map(TerminalText.clean).joined(separator: "\n")
  }

  private var periodMicros: Int64 { Billing.micros(hourly: hourlyMicros, for: service.budget.periodMs) }

  private var countRow: String {
    let scaling = version.scaling
    let growth =
      scaling.maximum > scaling.minimum ? ", and up to \(scaling.maximum) under load if the budget allows" : ""
    return "replicas \(scaling.minimum)\(growth)"
  }

  private var machineRows: [String] {
    let rows = machines.map { plan, roundTripMs in
      "buys     \(plan.terms.gpus) x \(plan.terms.gpuClass) from \(IdentifierPrefix.short(plan.terms.provider)), "
        + "\(roundTripMs) ms away, \(money(plan.hourlyMicros)) an hour"
    }
    let image = version.task.resources[machines[0].plan.terms.choice].image
    return rows + [
      "image    \(image ?? "the provider's default")",
      "sends    \(draft.fileCount) file\(draft.fileCount == 1 ? "" : "s"), \(ByteText.format(draft.bytes))",
    ]
  }

  private var warnings: [String] {
    var warnings = ["The providers can read your files and all requests, and can falsify answers."]
    if let addressWarning { warnings.append(addressWarning) }
    if isUpdate {
      warnings.append("The old replicas' leases end early. Providers that do not bill by use charge them in full.")
    } else if machines.count < version.scaling.minimum {
      warnings.append(
        "Too few providers have a free machine. The other replicas share a provider if they can, and otherwise wait.")
    }
    var seen: Set<String> = []
    return (warnings + draft.warnings + machines.map(\.plan).flatMap(paymentWarnings)).filter {
      seen.insert($0).inserted
    }
  }

  private var budgetWarnings: [String] {
    guard periodMicros > service.budget.micros else { return [] }
    let stepMs = version.task.stepMs
    let lastingMs = Billing.milliseconds(boughtWith: service.budget.micros, at: hourlyMicros) / stepMs * stepMs
    return ["The budget lasts about \(DurationText.brief(milliseconds: lastingMs)). The replicas stop after that."]
  }

  private func paymentWarnings(about plan: PurchasePlan) -> [String] {
    let provider = IdentifierPrefix.short(plan.terms.provider)
    let prepayment = plan.quote.deposit?.prepaymentNote(provider: provider, currency: service.currency)
    let lastingMs = Billing.milliseconds(boughtWith: plan.payableMicros, at: plan.hourlyMicros)
    let lasting = DurationText.brief(milliseconds: lastingMs)
    let credit = "Your credit with \(provider) lasts \(lasting). Its replica pauses after that, unless you pay."
    return plan.warnings + [plan.quote.isPaidByWallet ? prepayment : credit].compactMap { $0 }
  }
}
