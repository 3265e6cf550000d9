import Market

/// Reachability during partitions: participants are in groups, and some groups cannot reach others.
struct Reach {
  private var groups: ContiguousArray<UInt8> = []
  /// Whether packets pass from one group to another, at `from × groupCount + to`; empty when there is no partition.
  private var passes: [Bool] = []
  private var groupCount = 1

  mutating func addParticipant() { groups.append(0) }

  var isWhole: Bool { passes.isEmpty }

  /// Whether packets pass from one participant to another.
  func carries(_ from: Int, _ to: Int) -> Bool {
    passes.isEmpty || passes[Int(groups[from]) * groupCount + Int(groups[to])]
  }

  /// Whether two participants can open a connection: packets have to pass both ways.
  func connects(_ one: Int, _ other: Int) -> Bool { carries(one, other) && carries(other, one) }

  mutating func heal() {
    passes = []
    groupCount = 1
    for index in groups.indices { groups[index] = 0 }
  }

  /// Puts participants into groups that cannot reach each other, except for the directions in `oneWay`.
  mutating func split(_ groupOf: [Int: UInt8], groupCount: Int, oneWay: [(from: Int, to: Int)]) {
    for index in groups.indices { groups[index] = groupOf[index] ?? 0 }
    self.groupCount = groupCount
    passes = Array(repeating: false, count: groupCount * groupCount)
    for group in 0..<groupCount { passes[group * groupCount + group] = true }
    for way in oneWay { passes[way.from * groupCount + way.to] = true }
  }
}

extension VirtualNetwork {
  /// Partitions the network. Participants that are in none of the parts form one more part.
  ///
  /// - Parameters:
  ///   - oneWay: pairs of indices into `parts` where the first part can still reach the second.
  ///   - breaking: percentage of the affected connections that break; the others stall.
  public func partition(
    _ parts: [[any Participant]], oneWay: [(from: Int, to: Int)] = [], breaking: Int64 = 50
  ) {
    var groupOf: [Int: UInt8] = [:]
    for (part, members) in parts.enumerated() {
      for member in members { groupOf[member.index] = UInt8(part + 1) }
    }
    reach.split(
      groupOf, groupCount: parts.count + 1, oneWay: oneWay.map { (from: $0.from + 1, to: $0.to + 1) })
    note(.partition, parts.count)
    tell("the network is parted: \(parts.map { $0.map(\.index) })")
    for index in links.indices {
      guard lanes[2 * index].isOpen || lanes[2 * index + 1].isOpen,
        !reach.connects(Int(links[index].caller), Int(links[index].callee)),
        Int64(networkChance.next() % 100) < breaking
      else { continue }
      for lane in [2 * index, 2 * index + 1] {
        schedule(after: TimeSpan(networkChance.next() % 2001)) { [unowned self] in breakEnd(lane) }
      }
    }
    releaseAll()
  }

  /// Ends all partitions.
  public func heal() {
    guard !reach.isWhole else { return }
    reach.heal()
    note(.partition, 0)
    tell("the network is whole")
    releaseAll()
  }

  /// Removes all faults, including those of existing connections.
  func calm(keeping latency: ClosedRange<Int64>) {
    var calm = Conditions()
    calm.latency = latency
    conditions = calm
    heal()
    for index in links.indices { links[index].bytesPerSecond = 0 }
  }

  private func releaseAll() {
    for lane in lanes.indices { release(lane) }
  }
}
