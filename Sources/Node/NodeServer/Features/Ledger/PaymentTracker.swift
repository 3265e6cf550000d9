import Accounts
import Files
import Logging
import Market
import NodeCrypto
import NodeFiles

/// The payee's bookkeeping around incoming payments: which rates are valid, when payments were confirmed, and what the
/// program in `pay.confirm` has noted about them.
final class PaymentTracker {
  private static let staleRateReminderMilliseconds: TimeSpan = 86_400_000
  /// How many notes are kept. Strangers can cause them, so there is a limit.
  private static let maximumNotes = 1000

  /// The data directory, in which the program runs.
  let directory: String
  /// Whether the program is running, or is pausing after a failure.
  var isProgramBusy = false
  /// The program's latest note about each payment, by the payment's id.
  private(set) var notes: [Digest: String] = [:]

  private let saver: StateSaver<PaymentMemory>
  private let logger: Logger
  private var memory: PaymentMemory
  private var nextStaleRateReminder = Timestamp.zero

  init(directory: DataDirectory, logger: Logger) throws {
    self.directory = directory.path
    self.logger = logger
    let file = StateFile<PaymentMemory>(
      directory.resolve("payments.json"), version: 1,
      onDamage: .setAside("payments at old exchange rates must be confirmed manually", logger: logger))
    saver = try StateSaver(file, warning: "cannot write payments.json", logger: logger)
    memory = saver.saved ?? PaymentMemory()
  }

  /// The owner's policy as it applies now: with the rates in their grace period, and the age of stale rates.
  func effectivePolicy(_ stated: MoneyPolicy, now: Timestamp) -> MoneyPolicy {
    let policy = memory.rates.update(with: stated, now: now)
    saveChanges()
    if now >= nextStaleRateReminder, case let warnings = policy.staleRateWarnings(now: now), !warnings.isEmpty {
      nextStaleRateReminder = now + Self.staleRateReminderMilliseconds
      logger.warning("an exchange rate is out of date", metadata: ["why": "\(warnings.joined(separator: " "))"])
    }
    return policy
  }

  /// The payments that the program may confirm.
  func expectedPayments(in accounts: AccountCore, now: Timestamp) -> [ExpectedPayment] {
    memory.confirmationTimes.update(from: accounts, now: now)
    saveChanges()
    return accounts.expectedPayments(times: memory.confirmationTimes, now: now)
  }

  /// Replaces the notes about the payments that the program was asked about, and logs the new ones.
  func record(_ findings: ConfirmProgram.Findings, about asked: [ExpectedPayment]) {
    let askedIDs = Set(asked.map(\.payment.id))
    if notes.count >= Self.maximumNotes { notes = notes.filter { askedIDs.contains($0.key) } }
    for payment in asked.map(\.payment) {
      let id = payment.id
      let note = findings.notes[id]
      guard note != notes[id], notes[id] != nil || notes.count < Self.maximumNotes else { continue }
      notes[id] = note
      guard let note else { continue }
      logger.warning(
        "a payment needs your attention",
        metadata: ["payer": "\(payment.payer.short())", "reference": "\(payment.reference)", "note": "\(note)"])
    }
  }

  private func saveChanges() {
    // A node that takes no payments needs no file.
    if saver.saved != nil || memory != PaymentMemory() { saver.saveOrWarn(memory) }
  }
}

extension MoneyPolicy {
  /// A sentence for each of the owner's rates that is out of date.
  func staleRateWarnings(now: Timestamp) -> [String] {
    methods.compactMap { method in
      guard let date = method.rate?.staleDate(now: now) else { return nil }
      return "Your \(method.kind) rate for \(method.currency) is from \(date). Update it in config.yaml."
    }
  }
}
