import Market

/// Giving up the overlay for a rest, and returning to it.
extension Membership {
  mutating func rest(now: Timestamp, into actions: inout [MembershipAction]) {
    isResting = true
    // As after a restart, the neighbours that this node chose itself are dialled before anybody can name others.
    for anchor in keptAddresses.prefix(parameters.dialling.anchorCount) { lose(anchor.address) }
    closeAll(now: now, into: &actions)
  }

  mutating func wake(now: Timestamp, into actions: inout [MembershipAction]) {
    isResting = false
    nextJoin = .zero
    book.retryBootstrap(by: now)
    // A call has greeted without the features that following the market takes.
    closeAll(now: now, into: &actions)
  }

  private mutating func closeAll(now: Timestamp, into actions: inout [MembershipAction]) {
    // A peer that is told so does not try to get the link back.
    for node in contacts.keys.sorted() { close(node, .resting, addresses: [], now: now, into: &actions) }
    direct.want(wantedNodes)
    plan(now: now, into: &actions)
  }
}
