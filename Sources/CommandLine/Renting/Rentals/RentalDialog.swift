import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import Purchasing

/// Shows the node's plans for a rental, and has it carry out the one that the user confirms.
struct RentalDialog {
  /// A lease, and the plan that the user has agreed to.
  struct RentedLease {
    let lease: LeaseDocument
    let plan: PurchasePlan
  }

  private static let waitingPause: Duration = .seconds(5)

  private let client: NodeClient
  private let network: NetworkDocument
  /// Whether the user has agreed to the best plan in advance.
  private let isConfirmed: Bool
  /// Until when the user waits for a machine to become free; nil if not at all.
  private let waitDeadline: ContinuousClock.Instant?
  private var attempts: RentalAttempts

  init(request: PurchaseRequest, client: NodeClient, network: NetworkDocument, isConfirmed: Bool, waitMs: TimeSpan?) {
    waitDeadline = waitMs.map { .now + .milliseconds($0) }
    self.client = client
    self.network = network
    self.isConfirmed = isConfirmed
    attempts = RentalAttempts(request)
  }

  private var nowMs: Timestamp { SystemClock.now }
  private var words: DocumentText { DocumentText(network: network, now: SystemClock.now) }

  /// - Parameter timeout: how long to look for a machine. A node that has just started has yet to learn the book.
  func plans(timeout: Duration) async throws -> PurchasePlans {
    if let waitDeadline { return try await plans(waitingUntil: waitDeadline) }
    let deadline = ContinuousClock.now + timeout
    while true {
      let found = try await CatchUpWait.retrying(dialingTime: deadline - .now) {
        try await client.plans(for: attempts.request, tell: PurchasePlans.showProgress)
      }
      if !found.plans.isEmpty { return found }
      guard ContinuousClock.now < deadline, found.skipped.isEmpty else {
        throw CommandFailure(try await explain(found))
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// Looks again and again until a machine is free, and rings the terminal's bell when one is.
  private func plans(waitingUntil deadline: ContinuousClock.Instant) async throws -> PurchasePlans {
    var isTold = false
    while true {
      let reason: String
      do {
        let found = try await CatchUpWait.retrying(dialingTime: deadline - .now) {
          try await client.plans(for: attempts.request)
        }
        guard found.plans.isEmpty else {
          if isTold { Terminal.write("A machine is free.\(Terminal.isInteractive ? "\u{7}" : "")", to: .error) }
          return found
        }
        reason = TerminalText.clean(found.reason ?? "nothing is available").trimmingCharacters(in: ["."])
      } catch let error as NodeClientError where error.isPassing {
        reason = "your node does not answer"
      }
      guard ContinuousClock.now < deadline else {
        throw CommandFailure("no machine became free in time: \(reason)")
      }
      if !exchange(&isTold, with: true) {
        let end = words.time.short(nowMs + TimeSpan(deadline - .now))
        Terminal.write("Waiting for a machine until \(end), because \(reason). Ctrl-C stops waiting.", to: .error)
      }
      try await Task.sleep(for: min(Self.waitingPause, deadline - .now))
    }
  }

  private func explain(_ shortage: PurchasePlans) async throws -> String {
    var anyTime = attempts.request
    guard anyTime.atMostMicros == nil, exchange(&anyTime.startsNow, with: false),
      let booking = try await client.plans(for: anyTime).plans.first
    else {
      return shortage.failure
    }
    return
      "no such machine is free now. To book one \(booking.summary(words)), add --later. To wait for one, add --wait 6h."
  }

  /// The machines, and what to know about the first one.
  func text(of found: PurchasePlans) -> String { found.table(words) + "\n" + details(of: found.plans[0]) }

  private func details(of plan: PurchasePlan) -> String {
    guard plan.terms.isOpenEnded else { return plan.details }
    return "The machine is yours until \(words.time.short(plan.terms.startMs + plan.terms.durationMs)).\n"
      + plan.details
  }

  mutating func rent(from first: PurchasePlans) async throws -> RentedLease {
    var found = first
    while true {
      Terminal.write(text(of: found), to: .error)
      let plan = isConfirmed ? found.planForScripts ?? found.plans[0] : try await choose(among: found.plans)
      if isConfirmed, plan != found.plans[0] {
        let provider = IdentifierPrefix.short(plan.terms.provider)
        let reason = "Your disk's provider costs over a quarter more, so --yes takes \(provider) instead."
        Terminal.write("\(reason)\n\(details(of: plan))", to: .error)
      }
      let start = ContinuousClock.now
      let outcome = try await buy(plan)
      if let lease = outcome.leases.first { return RentedLease(lease: lease, plan: plan) }
      let reason = TerminalText.clean(outcome.reason ?? "the plan is out of date").trimmingCharacters(in: ["."])
      Terminal.write("Nothing was rented: \(reason). Looking again.", to: .error)
      let elapsedMs = TimeSpan(ContinuousClock.now - start)
      let pause = attempts.noteFailure(outcome, at: plan.terms.provider, elapsedMs: elapsedMs)
      var generator = SystemRandomNumberGenerator()
      if isConfirmed { try await Task.sleep(for: .milliseconds(TimeSpan.random(in: pause, using: &generator))) }
      found = try await otherPlans(after: "nothing was rented: \(reason)")
    }
  }

  /// The lease once it is ready; nil if its provider has failed to deliver it. It is then ended.
  func waitForDelivery(of rental: RentedLease) async throws -> LeaseDocument? {
    var watch = DeliveryWatch(startMs: max(rental.lease.startMs, nowMs), waitMs: rental.plan.quote.waitMs)
    var hasFailed = false
    let lease = try await LeaseEntry.wait(
      for: rental.lease.id, client, waitsForStart: true,
      givesUp: { lease in
        hasFailed = watch.hasFailed(lease, now: nowMs)
        return hasFailed
      })
    let failedTest = lease.speed.flatMap { $0.isFailure ? $0 : nil }
    guard hasFailed else {
      if let failedTest {
        Terminal.write("warning: the machine \(failedTest.text(promised: lease.machine?.speed))", to: .error)
      }
      return lease
    }
    var reason = lease.reason ?? "its time is over"
    if !lease.isOver {
      reason = "the machine did not become ready"
      _ = try await client.call(API.reportLease, lease.id, body: LeaseNote(note: reason))
      _ = try await client.call(API.endLease, lease.id, body: LeaseNote(note: nil))
    }
    Terminal.write(
      TerminalText.clean("Lease \(lease.name) has failed: \(reason). Looking for another machine."), to: .error)
    if failedTest?.verdict == .missed {
      Terminal.write("You owe nothing for that lease. To keep a slow machine, set speed_test: stay.", to: .error)
    }
    return nil
  }

  /// Buys another machine on the terms that the user has agreed to, or else shows new plans.
  mutating func replace(_ failed: RentedLease) async throws -> RentedLease {
    attempts.avoid(failed.lease.counterparty)
    let found = try await otherPlans(after: "lease \(failed.lease.name) has failed")
    let slotMs = words.slotMs
    if let plan = found.plans.first(where: { failed.plan.terms.allows($0.terms, now: nowMs, slotMs: slotMs) }),
      let lease = try await buy(plan).leases.first
    {
      return RentedLease(lease: lease, plan: plan)
    }
    return try await rent(from: found)
  }

  private func otherPlans(after failure: String) async throws -> PurchasePlans {
    do {
      return try await plans(timeout: .zero)
    } catch is CommandFailure {
      throw CommandFailure("\(failure), and no other machine is available. To see what is on offer: p2pnode book")
    }
  }

  private func buy(_ plan: PurchasePlan) async throws -> PurchaseOutcome {
    let outcome = try await CatchUpWait.retrying {
      try await client.buy(PurchaseOrder(request: attempts.request, terms: plan.terms)) { reason in
        Terminal.write(TerminalText.clean("Waiting, because \(reason)."), to: .error)
      }
    }
    if let lease = outcome.leases.first, lease.counterparty != plan.terms.provider {
      let provider = IdentifierPrefix.short(lease.counterparty)
      let total = words.cost(lease.totalMicros)
      Terminal.write("That machine is no longer available. You got one from \(provider), for \(total).", to: .error)
    }
    return outcome
  }

  private func choose(among plans: [PurchasePlan]) async throws -> PurchasePlan {
    guard Terminal.isInteractive else {
      throw CommandFailure("nothing was rented. To rent without being asked, add --yes.")
    }
    var index = 0
    while true {
      let choices = plans.count > 1 ? "y/N, or another number" : "y/N"
      let which = plans.count > 1 ? "number \(index + 1)" : "it"
      let answer = await TerminalQuestion.line("Rent \(which) \(plans[index].summary(words))? [\(choices)]") ?? ""
      if TerminalQuestion.isYes(answer) { return plans[index] }
      guard let number = Int(answer.filter { !$0.isWhitespace }), (1...plans.count).contains(number) else {
        throw CommandFailure("nothing was rented")
      }
      index = number - 1
      Terminal.write(details(of: plans[index]), to: .error)
    }
  }
}
