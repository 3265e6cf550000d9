import Logging
import NodeCore
import NodeCrypto
import Supplying

/// Executes the effects of ``SupplyCore``. The core runs on the writer, where it reads the market in place. Files, the
/// store and planning stay off the writer.
@WriterActor
final class SupplyDriver {
  typealias SaveStanding = @Sendable (StandingRecord) async throws -> Void

  private(set) var core: SupplyCore
  private let node: NodeRuntime
  private let ledger: LedgerRuntime
  private let placements: PlacementJournal
  private let suspensions: SuspensionJournal
  private let relistings: RelistingJournal

  /// - Throws: when a file in the data directory cannot be read.
  init(_ context: NodeContext, ledger: LedgerRuntime, standing: StandingRecord) throws {
    node = context.node
    self.ledger = ledger
    placements = PlacementJournal(context.directory, logger: context.logger)
    suspensions = SuspensionJournal(context.directory)
    relistings = RelistingJournal(context.directory)
    var files = SupplyFiles()
    files.standing = standing
    files.placements = try placements.load()
    files.suspended = try suspensions.load()
    files.relisted = try relistings.load()
    core = SupplyCore(files)
    node.handle(.supply(.placementsRestored(files.placements)))
  }

  /// Carries out a request. Calls must not overlap.
  ///
  /// - Parameter saveStanding: writes the record, which shares its file with prices and the power meter.
  func run(_ request: SupplyRequest, saveStanding: SaveStanding) async -> SupplyOutcome {
    core.begin(request)
    var answer = SupplyAnswer.done
    while let effect = core.next(after: answer, market: node.core, now: node.clock.now) {
      do {
        answer = try await perform(effect, saveStanding: saveStanding)
      } catch {
        answer = .failed("\(error)")
      }
    }
    return core.outcome
  }

  @concurrent
  private nonisolated func perform(_ effect: SupplyEffect, saveStanding: SaveStanding) async throws -> SupplyAnswer {
    switch effect {
    case .submit(let command, let key):
      let original: OrderID? = if case .place(_, _, let placement) = command { placement.original } else { nil }
      let label = original.flatMap(node.labels.label(replacing:))
      return .submitted(await node.submit(command, under: key.map(IdempotencyKey.init(own:)), label: label))
    case .lookUp(let keys): return .found(try keys.reduce(into: [:]) { $0[$1] = try node.store.orderKey($1)?.order })
    case .plan(let job): return .planned(job.run())
    case .save(.standing(let record)): try await saveStanding(record)
    case .save(.suspended(let offers)): try suspensions.save(offers)
    case .save(.relisted(let leases)): try relistings.save(leases)
    case .save(.placements(let new)): try placements.save(new)
    case .tellMarket(.supply(let event)): await node.handle(.supply(event))
    case .tellMarket(let event): node.post(event)
    case .tellLedger(let event): await ledger.handle(event)
    case .log(let note): node.logger.log(note)
    case .pause: await Task.yield()
    }
    return .done
  }
}

extension SupplyDriver: NodeFeature {
  nonisolated static let settingsSections: [any SettingsSection.Type] = [OfferPolicy.self]
}

extension Logger {
  fileprivate func log(_ note: SupplyNote) {
    switch note {
    case .suspended(let id):
      notice("an offer is suspended until the machine can deliver it", metadata: ["offer": "\(id.short())"])
    case .resumed(let id, let original):
      notice(
        "hours of a suspended offer are on sale again",
        metadata: ["offer": "\(id.short())", "replaces": "\(original.short())"])
    case .notResumed(let id, let refusal):
      warning(
        "cannot put a suspended offer back on sale yet; retrying",
        metadata: ["offer": "\(id.short())", "why": "\(refusal)"])
    case .notResold(let claim, let refusal):
      warning(
        "could not update the offers for resold hours; retrying",
        metadata: ["claim": "\(claim.short())", "why": "\(refusal)"])
    case .adopted(let id):
      warning("an offer from after the backup now follows your standing offers", metadata: ["offer": "\(id.short())"])
    case .moved(let move):
      notice(
        "a lease has moved to another machine", metadata: ["lease": "\(move.trade.short())", "to": "\(move.machine)"])
    }
  }
}
