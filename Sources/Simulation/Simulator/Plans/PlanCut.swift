import Market

/// Reductions of and changes to a drawn plan. They can be given on the command line, and are what a shortened run is
/// reduced to.
public struct PlanCut: Sendable, Equatable {
  /// Groups of faults that can be switched off.
  public enum Part: String, CaseIterable, Sendable {
    /// No lost, reordered or duplicated packets and no slow links.
    case packets
    /// Correct clocks.
    case clocks
    /// Commits, verification and batching take no time.
    case processing
  }

  /// Number of honest nodes at the start; nil keeps the drawn number.
  public var nodes: Int?
  /// Numbers of the steps to keep, ascending; nil keeps all.
  public var steps: [Int]?
  /// Indices of the hostile nodes to keep; nil keeps all.
  public var hostile: [Int]?
  /// Length of the safety phase in seconds; nil keeps the drawn length.
  public var seconds: Int64?
  /// Faults that are switched off.
  public var calm: [Part] = []

  /// Creates a cut that changes nothing.
  public init() {}

  /// Returns the plan with these changes.
  public func applied(to plan: Plan) -> Plan {
    var cut = plan
    if let nodes { cut.nodes = nodes }
    if let seconds { cut.duration = .second * seconds }
    if let steps {
      let kept = Set(steps)
      cut.steps.removeAll { !kept.contains($0.number) }
    }
    cut.steps.removeAll { $0.at > cut.duration }
    if let hostile { cut.hostile = hostile.filter(plan.hostile.indices.contains).map { plan.hostile[$0] } }
    let good = Conditions()
    for part in calm {
      switch part {
      case .packets:
        cut.conditions.lossPerMille = 0
        cut.conditions.reorderingPerMille = 0
        cut.conditions.duplicationPerMille = 0
        cut.conditions.slowLinkPercent = 0
      case .clocks:
        cut.conditions.clockOffset = good.clockOffset
        cut.conditions.clockDriftPerMillion = 0
      case .processing:
        cut.conditions.commit = good.commit
        cut.conditions.verification = 0...0
        cut.conditions.batching = 0...0
      }
    }
    return cut
  }

  /// The command-line options that describe this cut.
  public var arguments: String {
    var words: [String] = []
    if let nodes { words.append("--nodes \(nodes)") }
    if let seconds { words.append("--seconds \(seconds)") }
    if let hostile { words.append("--hostile \(Self.text(hostile))") }
    if let steps { words.append("--steps \(Self.text(steps))") }
    for part in calm { words.append("--calm \(part.rawValue)") }
    return words.joined(separator: " ")
  }

  /// Formats ascending numbers as ranges, such as `1,4-7`, or as `none`.
  public static func text(_ numbers: [Int]) -> String {
    guard !numbers.isEmpty else { return "none" }
    var parts: [String] = []
    var index = 0
    while index < numbers.count {
      var last = index
      while last + 1 < numbers.count, numbers[last + 1] == numbers[last] + 1 { last += 1 }
      parts.append(last == index ? "\(numbers[index])" : "\(numbers[index])-\(numbers[last])")
      index = last + 1
    }
    return parts.joined(separator: ",")
  }

  /// Parses the format of ``text(_:)``; returns nil for anything else.
  public static func numbers(_ text: String) -> [Int]? {
    guard text != "none" else { return [] }
    var numbers: [Int] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let ends = part.split(separator: "-", omittingEmptySubsequences: false).map { Int($0) }
      guard let first = ends.first ?? nil, let last = ends.last ?? nil, ends.count <= 2, first >= 0, first <= last,
        last < 1 << 20
      else { return nil }
      numbers += first...last
    }
    return numbers.sorted()
  }
}
