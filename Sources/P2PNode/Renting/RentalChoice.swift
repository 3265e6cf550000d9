import Jobs
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// The best machines for a rental. They are ranked like those of a job that takes a single step.
struct RentalChoice {
  private let job: Job
  private let market: JobMarket
  private let best: Candidate
  private let piece: QuoteDocument.Piece
  /// The bid for the best machine.
  let bid: OrderRequest

  /// - Parameter patience: how long to look for a machine. A node that has just started has yet to learn the book.
  init(for task: JobTask, _ client: NodeClient, patience: Duration) async throws {
    job = Job(id: "", task: task, createdMs: CommandInterpreter.systemClock().milliseconds, results: "")
    let deadline = ContinuousClock.now + patience
    var market = try await JobMarket(for: job, client)
    while market.candidates.isEmpty, ContinuousClock.now < deadline {
      try await Task.sleep(for: .milliseconds(500))
      market = try await JobMarket(for: job, client)
    }
    self.market = market
    guard let best = market.candidates.first, let piece = best.piece,
      let bid = job.bid(
        for: piece, on: Job.Machine(resources: best.resources, stepMs: best.machine.stepMs),
        slotMs: market.network.slotMs)
    else {
      let span = DurationText.format(milliseconds: task.workMs)
      let reason = market.shortfall ?? "no such machine is free for \(span) within the next day"
      throw JobError("\(reason). To see what is on offer: p2pnode book")
    }
    self.best = best
    self.piece = piece
    self.bid = bid
  }

  private var words: DocumentText { DocumentText(network: market.network, now: .zero + job.createdMs) }

  /// The machines as a table, and the terms and warnings for the first one.
  var text: String {
    let columns: [TextTable.Column] = [
      .init("GPUS"), .init("CORES", .right), .init("RAM", .right), .init("DISK", .right), .init("REGION"),
      .init("FROM"), .init("PER HOUR", .decimal), .init("TOTAL", .decimal), .init("PROVIDER"),
    ]
    var table = TextTable(columns, spare: ["PROVIDER", "REGION", "CORES", "DISK"])
    for candidate in market.candidates { table.append(cells(of: candidate)) }
    let owner = market.candidates.count > 1 ? "The first provider's" : "The provider's"
    let terms = piece.terms.map { ["\(owner) terms: \(words.terms($0))."] } ?? []
    let sentences = terms + best.warnings + [piece].deliveryWarnings + [piece].creditWarnings
    let machines = table.render(colours: Terminal.showsColours(.error), width: Terminal.width(of: .error))
    return ([machines] + sentences.map(TerminalText.clean)).joined(separator: "\n")
  }

  /// What the user is asked.
  var question: String {
    let span = DurationText.format(milliseconds: piece.endMs - piece.startMs)
    let start = words.time.short(milliseconds: piece.startMs)
    let which = market.candidates.count > 1 ? "the first one" : "it"
    return "Rent \(which) from \(start) for \(span), at a total of \(words.money(piece.totalMicros))?"
  }

  private func cells(of candidate: Candidate) -> [TextTable.Cell] {
    let figures = candidate.figures
    let hourlyMicros = candidate.machine.hourlyMicros
    let texts = [
      "\(candidate.resources.gpus) x \(candidate.offer.gpuClasses[0])",
      figures.text(of: .cores).map { String($0.prefix { $0 != " " }) },
      figures.memoryMib.map(MachineDocument.size), figures.diskMib.map(MachineDocument.size),
      candidate.offer.attributes?.region, candidate.piece.map { words.time.short(milliseconds: $0.startMs) },
      Decimal.format(micros: hourlyMicros), candidate.piece.map { Decimal.format(micros: $0.totalMicros) },
      IdentifierPrefix.short(candidate.offer.owner),
    ]
    return texts.map { .init($0 ?? "") }
  }
}
