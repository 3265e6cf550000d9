import Foundation
import NodeAPI
import NodeClient
import NodeConsole

/// Shows the node's plans for a rental, and has it carry out the one that the user confirms.
struct RentalDialog {
  /// How often a purchase is planned again without a person to confirm it.
  private static let mostUnaskedPlans = 3

  let request: PurchaseRequest
  let client: NodeClient
  let network: NetworkDocument

  private var words: DocumentText { DocumentText(network: network, now: CommandInterpreter.systemClock()) }

  /// - Parameter patience: how long to look for a machine. A node that has just started has yet to learn the book.
  func plans(patience: Duration) async throws -> PurchasePlans {
    let deadline = ContinuousClock.now + patience
    while true {
      let found = try await CatchUpWait.retrying(dialingTime: deadline - .now) {
        try await client.call(API.planPurchase, body: request)
      }
      if !found.plans.isEmpty { return found }
      guard ContinuousClock.now < deadline, found.skipped.isEmpty else { throw JobError(found.failure) }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// The machines, and what to know about the first one.
  func text(of found: PurchasePlans) -> String { found.table(words) + "\n" + found.plans[0].details }

  /// - Parameter isConfirmed: whether the user has agreed to the best plan in advance.
  func rent(from first: PurchasePlans, isConfirmed: Bool) async throws -> LeaseDocument {
    var found = first
    var failures = 0
    while true {
      Terminal.write(text(of: found), to: .error)
      let plan = isConfirmed ? found.plans[0] : try await choose(among: found.plans)
      let outcome = try await CatchUpWait.retrying {
        try await client.buy(PurchaseOrder(request: request, terms: plan.terms)) { reason in
          Terminal.write(TerminalText.clean("Waiting, because \(reason)."), to: .error)
        }
      }
      let reason = TerminalText.clean(outcome.reason ?? "the plan is out of date")
      if let lease = outcome.leases.first {
        if lease.counterparty != plan.terms.provider {
          let provider = IdentifierPrefix.short(lease.counterparty)
          let total = words.cost(lease.totalMicros)
          Terminal.write("That machine is no longer available. You got one from \(provider), for \(total).", to: .error)
        }
        return lease
      }
      failures += 1
      guard !isConfirmed || failures < Self.mostUnaskedPlans else { throw JobError("nothing was rented: \(reason)") }
      Terminal.write("Nothing was rented: \(reason.trimmingCharacters(in: ["."])). Looking again.", to: .error)
      found = try await plans(patience: .zero)
    }
  }

  private func choose(among plans: [PurchasePlan]) async throws -> PurchasePlan {
    let declined = JobError("nothing was rented. To rent without being asked, add --yes.")
    guard Terminal.isInteractive else { throw declined }
    var index = 0
    while true {
      let choices = plans.count > 1 ? "y/N, or another number" : "y/N"
      let which = plans.count > 1 ? "number \(index + 1)" : "it"
      let answer = await TerminalQuestion.line("Rent \(which) \(plans[index].summary(words))? [\(choices)]") ?? ""
      if TerminalQuestion.isYes(answer) { return plans[index] }
      guard let number = Int(answer.filter { !$0.isWhitespace }), (1...plans.count).contains(number) else {
        throw declined
      }
      index = number - 1
      Terminal.write(plans[index].details, to: .error)
    }
  }
}
