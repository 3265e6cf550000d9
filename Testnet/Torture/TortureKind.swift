import ArgumentParser

/// The faults that a node is put through.
enum TortureKind: String, CaseIterable, Codable, Sendable, ExpressibleByArgument {
  /// `kill -9` at a random instant, sometimes while the node starts.
  case kill
  /// `kill -9`, and everything that was not synced is lost.
  case lost
  /// `kill -9`, and some of the sectors that were not synced are lost.
  case torn
  /// A sync fails with EIO: the first one, then the second one and so on. Every other time power is lost afterwards.
  case eio
  /// The disk is full for a while.
  case full
  /// The disk is read-only for a while.
  case readOnly = "read-only"
  /// The clock is an hour fast or slow for a while.
  case clock
  /// The store is replaced by an older copy.
  case backup
  /// One page of the store is damaged.
  case page
  /// The store is turned into one of an earlier version of the software.
  case upgrade
  /// Leases run in real containers, through each ``LeaseFault`` in turn.
  case lease

  /// The number of cycles of this kind in a run with `kills` cycles of `kill`.
  func cycles(kills: Int) -> Int {
    switch self {
    case .kill: kills
    case .lost: max(1, kills / 5)
    case .torn, .eio: max(1, kills / 10)
    case .lease: min(kills, max(LeaseFault.allCases.count, kills / 10))
    case .page: max(1, kills / 20)
    case .full, .readOnly, .clock, .backup, .upgrade: max(1, kills / 50)
    }
  }

  /// Whether the nodes use the disk and clock of a ``FaultyMachine``.
  var needsFaults: Bool {
    switch self {
    case .lost, .torn, .eio, .full, .readOnly, .clock, .lease: true
    case .kill, .backup, .page, .upgrade: false
    }
  }

  /// Whether confirmed orders must survive. A node that loses its disk gets back only what its peers had received.
  var keepsDisk: Bool { self != .backup && self != .page }
}
