import Gossip
import NodeCore
import Settlement

/// The labels of the metrics: names that never change, from fixed sets.
extension RejectReason {
  var metricLabel: String {
    switch self {
    case .orderClosed: "order_closed"
    case .noCapacity: "no_capacity"
    case .badTerms: "bad_terms"
    case .stopping: "stopping"
    case .noHold: "no_hold"
    }
  }
}

extension CommandRefusal {
  var metricLabel: String {
    switch self {
    case .order: "order_rule"
    case .alreadyTraded, .fewerThanTraded, .partlyTaken, .otherHours: "traded"
    case .tooManyOrders: "too_many_orders"
    case .newcomer: "newcomer"
    case .wouldTake: "would_take"
    case .policy, .machineUnavailable, .maintenance, .paused: "policy"
    case .noSuchOrder, .suspended: "no_such_order"
    case .badHandover: "bad_handover"
    case .staleHandover: "stale_handover"
    case .stillOpen: "still_open"
    case .notWriting(.stopping): "stopping"
    case .notWriting(.rotated): "rotated"
    case .notWriting(.frozen): "frozen"
    case .notWriting(.copied), .waiting: "waiting"
    case .notWriting(.recovering), .notWriting(.running): "recovering"
    case .storeFailing: "store_failing"
    case .notDurableYet: "not_durable_yet"
    }
  }
}

extension DisconnectCause {
  var metricLabel: String {
    switch self {
    case .misbehaved: "misbehaved"
    case .duplicate: "duplicate"
    case .banned: "banned"
    case .versionConflict: "version_conflict"
    case .full: "full"
    case .silent: "silent"
    case .unreliable: "unreliable"
    case .idle: "idle"
    case .refused: "refused"
    case .evicted: "evicted"
    case .replaced: "replaced"
    case .surplus: "surplus"
    case .probed: "probed"
    case .unlinked: "unlinked"
    case .givenUp: "given_up"
    case .copied: "copied"
    case .resting: "resting"
    }
  }
}

extension SendPriority {
  var metricLabel: String {
    switch self {
    case .urgent: "urgent"
    case .entry: "entry"
    case .answer: "answer"
    case .announcement: "announcement"
    case .bulk: "bulk"
    }
  }
}

extension OrderCommand {
  var metricLabel: String {
    switch self {
    case .place, .resell: "place"
    case .cancel: "cancel"
    case .amend: "amend"
    }
  }
}
