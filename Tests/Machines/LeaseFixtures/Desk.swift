import Market
import NodeCrypto
import ProviderTerms

@testable import Leases

/// One node whose disk is never late.
struct Desk {
  var core: LeaseCore
  var now: Timestamp
  /// The record that is on disk.
  private(set) var disk = LeaseRecord()
  private(set) var notes = LeaseNotes()
  /// What the accounts were last told.
  private(set) var booking: Booking?
  /// The lists of images that the worker was told to fetch.
  private(set) var prefetches: [[String]] = []

  init(_ party: Party, at now: Timestamp = start) {
    core = LeaseCore(identity: party == .provider ? provider : renter, network: networkID)
    self.now = now
  }

  /// What the events and all writes to the disk that follow from them lead to, without the writes.
  mutating func post(_ events: LeaseEvent...) -> [LeaseEffect] {
    var events = events[...]
    var others: [LeaseEffect] = []
    while let event = events.popFirst() {
      var effects: [LeaseEffect] = []
      core.handle(event, now: now, into: &effects)
      for effect in effects {
        if case .keep(let message, let revision) = effect {
          disk = message.record
          notes = message.notes ?? notes
          events.append(.kept(message.trade, revision: revision))
        } else if case .booked(let latest) = effect {
          booking = latest
        } else if case .prefetch(let images) = effect {
          prefetches.append(images)
        } else {
          others.append(effect)
        }
      }
    }
    return others
  }

  /// Lets time pass, with all wakes on the way.
  mutating func wait(until end: Timestamp) -> [LeaseEffect] {
    var effects: [LeaseEffect] = []
    while let wake = core.nextWake, wake <= end {
      precondition(wake > now, "a wake that has passed")
      now = wake
      effects += post(.timer)
    }
    now = end
    return effects
  }
}

extension [LeaseEffect] {
  /// All but messages to the other node.
  var acts: [LeaseEffect] { filter { if case .send = $0 { false } else { true } } }
  /// What the user is told.
  var notices: [LeaseNotice] { compactMap { if case .tell(_, let notice) = $0 { notice } else { nil } } }
  /// The last record that is sent.
  var sent: LeaseRecord? { compactMap { if case .send(let message, _) = $0 { message.record } else { nil } }.last }
}
