import Market
import NodeAPI
import OrderBook

/// The rows of a curve or a calendar. A client names their edges, because only it knows its time zone.
struct DeliveryPeriods: Sendable {
  private static let defaultDays: Int64 = 14
  /// Bounds the work of a request that mixes very short and very long periods.
  private static let maximumPoints: Int64 = 10_000

  /// The parts of the periods that orders can still reach.
  let ranges: [Range<Timestamp>]
  let grid: CurveGrid

  init(_ request: RouteRequest<some Any>, in genesis: Genesis, now: Timestamp) throws {
    let today = now.roundedDown(to: .day)
    let edges =
      try request.query("edges_ms").map(Self.edges) ?? (0...Self.defaultDays).map { today + $0 * TimeSpan.day }
    let periods = zip(edges, edges.dropFirst()).map { $0..<$1 }
    let first = genesis.slot(startingFrom: max(edges[0], now + genesis.limits.proposalMilliseconds))
    let start = genesis.start(of: first)
    let reach = start..<max(start, min(edges[edges.count - 1], now + genesis.limits.horizonMilliseconds))
    ranges = periods.map { $0.clamped(to: reach) }.filter { !$0.isEmpty }

    // The first period often begins now, and not at a round time.
    let shortest = periods.dropFirst(periods.count > 1 ? 1 : 0).map { $0.upperBound - $0.lowerBound }.min() ?? 0
    let finest = (reach.upperBound - reach.lowerBound) / Self.maximumPoints
    let step = max(finest, shortest < 2 * TimeSpan.hour ? shortest / 3 : TimeSpan.hour)
    grid = CurveGrid(
      from: first, until: genesis.slot(startingFrom: reach.upperBound),
      stepSlots: max(1, step / genesis.slotMilliseconds),
      alignedTo: genesis.slot(startingFrom: edges[1]))
  }

  private static func edges(in text: String) throws -> [Timestamp] {
    let words = text.split(separator: ",", omittingEmptySubsequences: false)
    let edges = words.compactMap { Int64($0).map(Timestamp.init(milliseconds:)) }.filter {
      .zero <= $0 && $0 <= .maximum
    }
    guard edges.count == words.count, (1...CurveDocument.maximumRows).contains(edges.count - 1),
      zip(edges, edges.dropFirst()).allSatisfy(<)
    else {
      throw Problem.badRequest(
        "edges_ms is \"\(text.excerpt)\"; allowed: 2 to \(CurveDocument.maximumRows + 1) ascending times, separated by commas"
      )
    }
    return edges
  }
}
