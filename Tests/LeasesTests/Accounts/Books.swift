import Leases
import Market
import NodeCrypto
import Testing

@testable import Accounts

/// The accounts of the provider (0) and the renter (1), with their disks and what is under way.
struct Books: Hashable {
  struct Side: Hashable {
    var core: AccountCore
    var disk: AccountRecord?
    var writing: AccountRecord?
    /// A later message takes the place of one that has not arrived.
    var sending: AccountMessage?

    static func == (left: Side, right: Side) -> Bool {
      (left.core.accounts, left.disk, left.writing, left.sending) == (
        right.core.accounts, right.disk, right.writing, right.sending
      )
    }
    func hash(into hasher: inout Hasher) {
      hasher.combine(core.accounts)
      hasher.combine(sending)
    }
  }

  static let keys = [provider, renter]
  var sides = [0, 1].map { Side(core: Books.core($0, nil)) }
  var now = start
  var faultsLeft = 0
  private(set) var refusals = 0

  private static func core(_ side: Int, _ disk: AccountRecord?) -> AccountCore {
    AccountCore(identity: keys[side], network: networkID, currency: "USD", records: disk.map { [$0] } ?? [])
  }

  func page(_ side: Int) -> Ledger.Page { sides[side].core.ledger[Self.keys[1 - side].nodeID] }
  var balances: [Int64] { [0, 1].map { page($0).agreed.net } }

  func payment(_ micros: Int64) -> Payment {
    sides[1].core.draft(.payment, with: provider.nodeID, micros: micros, now: now)
  }

  mutating func act(_ side: Int, _ body: (inout AccountCore, inout [AccountEffect]) throws -> Void) rethrows {
    var effects: [AccountEffect] = []
    try body(&sides[side].core, &effects)
    for effect in effects {
      switch effect {
      case .keep(let message, _): sides[side].writing = try? AccountMessage(decoding: message.encoded()).record
      case .send(let message, _):
        if message.record.payments.contains(where: { sides[side].disk?.payments[$0] != $1 }) {
          Issue.record("sent, and not on disk")
        }
        if message.encoded().count > LeaseMessage.maximumBytes { Issue.record("a message is too long") }
        sides[side].sending = try? AccountMessage(decoding: message.encoded())
      case .refuse: refusals += 1
      case .standing: break
      }
    }
  }

  mutating func post(_ event: AccountEvent, to side: Int) {
    act(side) { [now] in $0.handle(event, now: now, into: &$1) }
  }

  mutating func note(_ payment: Payment, by side: Int = 1) throws {
    try act(side) { try $0.note(payment, now: start, into: &$1) }
    settle()
  }

  mutating func answer(_ payment: Payment, hasCome: Bool = true) throws {
    try act(0) { try $0.answer(payment, hasCome: hasCome, now: start, into: &$1) }
    settle()
  }

  /// The connection ends with the process, and what is under way with it.
  mutating func restart(_ side: Int, with disk: AccountRecord?) {
    sides[side] = Side(core: Self.core(side, disk), disk: disk)
    for side in 0...1 { post(.met(Self.keys[1 - side].nodeID), to: side) }
  }

  func after(_ change: (inout Books) -> Void) -> Books {
    var next = self
    change(&next)
    return next
  }

  /// What can come next without a fault.
  var steps: [Books] {
    var all: [Books] = []
    for (side, node) in sides.enumerated() {
      if let record = node.writing {
        all.append(
          after {
            ($0.sides[side].disk, $0.sides[side].writing) = (record, nil)
            $0.post(.kept(record, with: Self.keys[1 - side].nodeID), to: side)
          })
      }
      if let message = node.sending {
        all.append(
          after {
            $0.sides[side].sending = nil
            $0.post(.received(message, from: Self.keys[side].nodeID), to: 1 - side)
          })
      }
    }
    return all
  }

  /// What can go wrong next: a crash, a lost disk, a message that is lost or doubled.
  var faults: [Books] {
    guard faultsLeft > 0 else { return [] }
    var all: [Books] = []
    for (side, node) in sides.enumerated() {
      all += [node.disk, nil].map { disk in after { $0.restart(side, with: disk) } }
      guard let message = node.sending else { continue }
      all.append(after { $0.sides[side].sending = nil })
      all.append(after { $0.post(.received(message, from: Self.keys[side].nodeID), to: 1 - side) })
    }
    return all.map { $0.after { $0.faultsLeft -= 1 } }
  }

  mutating func settle() { while let next = steps.first { self = next } }

  /// Lets enough time pass for every question to be asked again.
  mutating func heal() {
    settle()
    now = now + 10 * minute
    for side in 0...1 { post(.timer, to: side) }
    settle()
  }
}
