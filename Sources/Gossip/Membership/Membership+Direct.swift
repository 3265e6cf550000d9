import Market
import NodeCrypto

/// Direct connections to counterparties and relays.
struct DirectLinks: Sendable {
  /// Nodes to be connected with, ascending.
  private(set) var wanted: [NodeID] = []
  private var wantedSet: Set<NodeID> = []
  /// The two parts of ``wanted``. Relays have places of their own, so that a busy node stays reachable.
  var counterparties: [NodeID] = []
  var relays: [NodeID] = []
  /// When each may be searched for again.
  var nextSearch: [NodeID: Timestamp] = [:]
  /// Searches under way.
  var searches: [UInt64: NodeID] = [:]
  /// By author, the neighbour from which its latest entry first came: the way to the author.
  private(set) var ways: [NodeID: NodeID] = [:]

  func isWanted(_ node: NodeID) -> Bool { wantedSet.contains(node) }

  mutating func want(_ nodes: [NodeID]) {
    wanted = nodes
    wantedSet = Set(nodes)
    nextSearch = nextSearch.filter { wantedSet.contains($0.key) }
    searches = searches.filter { wantedSet.contains($0.value) }
  }

  mutating func noteWay(to author: NodeID, by neighbour: NodeID) {
    if ways[author] != nil || ways.count < GossipParameters.Addresses.maximumWays { ways[author] = neighbour }
  }

  /// Forgets which neighbour brings the entries of a feed that is no longer held.
  mutating func forgetWay(to author: NodeID) { ways[author] = nil }
}

extension Membership {
  /// Keeps direct connections to these nodes, and no longer to others. Of too many the first ones count.
  mutating func want(_ nodes: [NodeID], now: Timestamp, into actions: inout [MembershipAction]) {
    direct.counterparties = Array(nodes.distinct().filter { $0 != own }.prefix(parameters.direct.maximumWanted))
    updateWanted(now: now, into: &actions)
  }

  /// Keeps direct connections to these relays, and no longer to others.
  mutating func keep(relays: [NodeID], now: Timestamp, into actions: inout [MembershipAction]) {
    direct.relays = relays
    updateWanted(now: now, into: &actions)
  }

  /// The nodes to be connected with, ascending.
  var wantedNodes: [NodeID] { Set(direct.counterparties + (isResting ? [] : direct.relays)).sorted() }

  private mutating func updateWanted(now: Timestamp, into actions: inout [MembershipAction]) {
    let wanted = wantedNodes
    guard wanted != direct.wanted else { return }
    direct.want(wanted)
    plan(now: now, into: &actions)
  }

  /// Notes that an entry of `author` that was new came from a neighbour.
  mutating func noteWay(to author: NodeID, by neighbour: NodeID) {
    if isConnectedDirectly(neighbour) { direct.noteWay(to: author, by: neighbour) }
  }

  /// Dials or searches for those that are not connected, and ends connections that are no longer wanted; returns when
  /// there is something to do again.
  mutating func planDirect(now: Timestamp, into actions: inout [MembershipAction]) -> Timestamp {
    var next = Timestamp.maximum
    for node in direct.wanted {
      if let contact = contacts[node] {
        if contact.phase == .open { request(.direct, of: node, now: now, into: &actions) }
        // A relayed link gives way to a direct one as soon as there is one.
        guard contact.isRelayed else { continue }
      }
      if let address = book.address(of: node), isDialable(address, now: now) {
        dial(address, .direct(node), now: now, into: &actions)
        continue
      }
      if direct.nextSearch[node].map({ $0 <= now }) ?? true, dials.values.allSatisfy({ $0.purpose != .direct(node) }) {
        let isRelayed = contacts[node] != nil
        let pause = isRelayed ? parameters.direct.relayedSearchMilliseconds : parameters.direct.searchMilliseconds
        direct.nextSearch[node] = now + jittered(pause)
        search(for: node, now: now, into: &actions)
      }
      if let time = direct.nextSearch[node] { next = min(next, time) }
    }
    return min(next, dropUnwanted(now: now, into: &actions))
  }

  /// Ends direct links that this node asked for and no longer wants: relayed ones always, and the others once
  /// it has enough links of the overlay, or needs none.
  private mutating func dropUnwanted(now: Timestamp, into actions: inout [MembershipAction]) -> Timestamp {
    var next = Timestamp.maximum
    let neededDegree = isResting ? 0 : degreeTarget
    for node in contacts.compactMap({ $1.link == .direct ? $0 : nil }).sorted() {
      guard let contact = contacts[node], contact.link == .direct, contact.isOwnRequest else { continue }
      guard !direct.isWanted(node) else {
        contacts[node]?.unwantedSince = nil
        continue
      }
      let since = contact.unwantedSince ?? now
      contacts[node]?.unwantedSince = since
      let end = since + parameters.direct.lingerMilliseconds
      if end > now {
        next = min(next, end)
      } else if contact.isRelayed || degree >= neededDegree {
        giveUp(node, .surplus, now: now, into: &actions)
      }
    }
    return next
  }

  // MARK: Searching

  private mutating func search(for node: NodeID, now: Timestamp, into actions: inout [MembershipAction]) {
    let id = generator.next()
    let hops = Set([way(to: node, except: own), nextHop(except: [own])].compactMap { $0 })
    guard !hops.isEmpty else { return }
    direct.searches[id] = node
    for hop in hops.sorted() {
      actions.append(.send(.whois(id: id, node: node, steps: parameters.walks.whoisSteps), to: hop))
    }
  }

  private func way(to node: NodeID, except other: NodeID) -> NodeID? {
    guard let way = direct.ways[node], way != other, contacts[way]?.link != nil else { return nil }
    return way
  }

  /// Answers when the address is known, or else passes the question on to the neighbour from which the node's entries
  /// come, since that is the way to it.
  mutating func receivedWhois(
    _ id: UInt64, _ wanted: NodeID, steps: Int, from node: NodeID, now: Timestamp,
    into actions: inout [MembershipAction]
  ) {
    guard wanted != own, steps <= parameters.walks.maximumSteps, direct.searches[id] == nil else { return }
    if let address = contacts[wanted]?.address ?? book.address(of: wanted), book[address]?.failures == 0 {
      let answer = NodeAddress(node: wanted, address: address)
      actions.append(.send(.whoisAnswer(id: id, address: answer), to: node))
      return
    }
    guard steps > 1, let next = way(to: wanted, except: node) ?? nextHop(except: [node]),
      returns.note(id, from: node, now: now, walks: parameters.walks)
    else { return }
    actions.append(.send(.whois(id: id, node: wanted, steps: steps - 1), to: next))
  }

  /// Dials the address that a search found. Anybody may have answered, since the handshake shows whether the node is
  /// there. This node dials only for its own searches, and once for each.
  mutating func receivedWhoisAnswer(
    _ id: UInt64, _ answer: NodeAddress, from node: NodeID, now: Timestamp, into actions: inout [MembershipAction]
  ) {
    if let wanted = direct.searches[id] {
      direct.searches[id] = nil
      guard answer.node == wanted, !isConnectedDirectly(wanted) else { return }
      hear([answer], from: node, now: now)
      if book[answer.address] != nil, isDialable(answer.address, now: now) {
        dial(answer.address, .direct(wanted), now: now, into: &actions)
      }
    } else if let asker = returns.take(id, now: now), contacts[asker] != nil {
      actions.append(.send(.whoisAnswer(id: id, address: answer), to: asker))
    }
  }
}
