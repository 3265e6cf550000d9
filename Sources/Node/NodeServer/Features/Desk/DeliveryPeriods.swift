import Market
import NodeAPI
import OrderBook

/// The rows of a curve or a calendar. A client names their edges, because only it knows its time zone.
struct DeliveryPeriods: Sendable {
  private static let defaultDays: Int64 = 14
  /// The distances at which the book can be read. They are round, so that the readings fall on the edges of round periods.
  private static let steps: [TimeSpan] = [TimeSpan.second * 10, .minute, TimeSpan.minute * 5, TimeSpan.minute * 15]
  /// The book is read at the finest step that takes at most so many readings, and at least hourly.
  private static let maximumPoints: Int64 = 1_500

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

    let finest = (reach.upperBound - reach.lowerBound) / Self.maximumPoints
    let step = Self.steps.first { $0 >= finest } ?? TimeSpan.hour
    // The first period often begins now, so only its end is a round time.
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
