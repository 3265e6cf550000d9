import Market
import NodeCrypto
import Wire

/// A neighbour that did not deliver what it had announced.
struct BrokenPromise: Equatable, Sendable {
  let connection: ConnectionID
  let penalty: Penalty
}

/// Audits: who announces an entry has to deliver it.
///
/// A node that passes nothing on gets the book for free, and takes up a link that another one would use for everybody.
/// Pushes show that a neighbour passes entries on. But an honest one that is far from most authors may be lazy in all
/// its cells, and push nothing as long as nothing is lost. So a neighbour that has pushed nothing while others have is
/// asked for the next entry that it announces, although that is known already. It cannot tell an audit from a real
/// request.
///
/// | recently a neighbour has | it is |
/// |---|---|
/// | pushed entries of others that this node had not sent it | left alone |
/// | announced entries, and pushed none | audited |
/// | answered an audit | left alone until others have brought as many entries again |
/// | not answered one in time | penalised |
/// | neither pushed nor announced anything | silent: replaceable by another |
extension Broadcast {
  /// A neighbour has brought an entry of another author's.
  mutating func carried(_ connection: ConnectionID, now: Timestamp) {
    neighbours[connection]?.broughtAt = arrivals
    neighbours[connection]?.spokeAt = (arrivals, now)
  }

  /// A neighbour has announced an entry that is known already: it is asked for it when it has brought nothing for long.
  mutating func audit(_ connection: ConnectionID, _ name: UInt64, now: Timestamp) {
    guard let neighbour = neighbours[connection], neighbour.takesAll else { return }
    neighbours[connection]?.spokeAt = (arrivals, now)
    guard neighbour.audit == nil, arrivals - neighbour.broughtAt >= parameters.auditEntries else { return }
    neighbours[connection]?.audit = name
    neighbours[connection]?.grafts.append(name)
    items[name]?.asked.insert(neighbour.slot)
    let leaves = now + parameters.reportMilliseconds
    reportDue = reportDue ?? leaves
    auditAlarms.append(name, at: leaves + parameters.promiseMilliseconds, promise: connection)
  }

  /// A neighbour has sent an entry, asked for or not.
  mutating func delivered(_ entry: EntryID, by connection: ConnectionID, now: Timestamp) {
    guard let audited = neighbours[connection]?.audit, audited == Self.name(of: entry) else { return }
    neighbours[connection]?.audit = nil
    carried(connection, now: now)
  }

  /// The neighbours that have not answered an audit in time.
  mutating func failedAudits(now: Timestamp) -> [BrokenPromise] {
    var failed: [BrokenPromise] = []
    while let alarm = auditAlarms.popDue(now: now) {
      guard let peer = alarm.promise, neighbours[peer]?.audit == alarm.name else { continue }
      neighbours[peer]?.audit = nil
      failed.append(BrokenPromise(connection: peer, penalty: .failedAudit))
    }
    return failed
  }

  /// The neighbours that have neither sent nor announced entries for long, while others have, ascending.
  func silentNeighbours(now: Timestamp) -> [ConnectionID] {
    connections.filter { connection in
      guard let neighbour = neighbours[connection], neighbour.takesAll else { return false }
      return arrivals - neighbour.spokeAt.arrivals >= parameters.silentEntries
        && now - neighbour.spokeAt.time >= parameters.silentMilliseconds
    }
  }
}
