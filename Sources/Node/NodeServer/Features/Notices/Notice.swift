import Logging
import Market
import NodeAPI
import NodeCrypto

/// Something that the owner should know: an event, or a problem that lasts.
struct Notice: Equatable, Sendable {
  /// What a notice is about. The raw values are labels of metrics and input to owners' scripts, so they never change.
  enum Kind: String, CaseIterable, Codable, Sendable {
    case sale
    case purchase
    case bookingLapsed = "booking_lapsed"
    case bill
    case leaseFailed = "lease_failed"
    case leaseEnding = "lease_ending"
    case speed
    case claim
    case advance
    case invoice
    case test
    case machineDown = "machine_down"
    case gpuWithheld = "gpu_withheld"
    case gpuWithoutClass = "gpu_without_class"
    case machineWarning = "machine_warning"
    case maintenanceConflict = "maintenance_conflict"
    case machineShrank = "machine_shrank"
    case leasesFailing = "leases_failing"
    case bookingUnpaid = "booking_unpaid"
    case leasePaused = "lease_paused"
    case leaseIdle = "lease_idle"
    case leaseDisk = "lease_disk"
    case filesLost = "files_lost"
    case path
    case debt
    case paymentWaiting = "payment_waiting"
    case entryRefused = "entry_refused"
    case walletGas = "wallet_gas"
    case walletChain = "wallet_chain"
    case walletBlocked = "wallet_blocked"
    case lightning
    case claimWarning = "claim_warning"
    case payoutDue = "payout_due"
    case service
    case workspace
    case job
    case newKeys = "new_keys"
    case backup
    case restore

    /// Whether it is a problem that lasts, and so is trouble in `status`.
    var isTrouble: Bool {
      ![.sale, .purchase, .bookingLapsed, .bill, .leaseFailed, .leaseEnding, .speed, .claim, .advance, .invoice, .test]
        .contains(self)
    }
  }

  /// Identifies a notice, so that it is announced once.
  struct Key: Hashable, Codable, Sendable {
    let kind: Kind
    /// The lease, GPU, node or payment; empty where there is only one of the kind.
    let subject: String

    /// What to announce when the problem is over; nil where the owner has resolved it, or another notice follows.
    var recoveryMessage: String? {
      switch kind {
      case .machineDown: "The machine can sell again, and its offers are going back on sale."
      case .gpuWithheld: "GPU \(subject) is available for rent again."
      case .walletChain where subject.isEmpty: "The wallet can read the chain again."
      case .lightning where subject.isEmpty: "Your Lightning wallet is answering again."
      default: nil
      }
    }
  }

  /// The most characters of a message.
  private static let maximumLength = 1000

  let key: Key
  /// One line that is safe to print.
  let message: String
  var state: NoticeDocument.State
  /// A problem is announced again when this changes. The message may change without that, as an amount does.
  var revision = ""
  var lease: TradeID?
  var counterparty: NodeID?
  var amountMicros: Int64?

  init(
    _ kind: Kind, subject: String = "", _ message: String, lease: TradeID? = nil, counterparty: NodeID? = nil,
    amountMicros: Int64? = nil
  ) {
    self.lease = lease
    self.counterparty = counterparty
    self.amountMicros = amountMicros
    key = Key(kind: kind, subject: subject)
    let line = message.prefix(Self.maximumLength).split(whereSeparator: \.isNewline).joined(separator: " ")
    self.message = TerminalText.clean(line)
    state = kind.isTrouble ? .firing : .event
  }

  var kind: Kind { key.kind }

  var logLevel: Logger.Level {
    state == .resolved || [.sale, .purchase, .bill, .leaseEnding, .claim, .advance, .invoice, .test].contains(kind)
      ? .notice : .warning
  }

  /// - Parameter skipped: how many earlier notices of the kind a rate limit has left out.
  func document(node: NodeID, time: Timestamp, skipped: Int = 0) -> NoticeDocument {
    let text = skipped == 0 ? message : "\(message) (Similar notices skipped: \(skipped).)"
    var document = NoticeDocument(
      kind: kind.rawValue, state: state, message: text, node: node.hex, timeMs: time)
    document.lease = lease?.hex
    document.counterparty = counterparty?.hex
    document.amountMicros = amountMicros
    document.skipped = skipped == 0 ? nil : skipped
    return document
  }
}
