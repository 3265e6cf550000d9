import Accounts
import Gossip
import Leases
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement

/// A settled trade of this node, as the ledger takes it.
package typealias OwnTrade = (sale: Sale, receipt: Receipt)

/// A trade that has just settled, with its provider's profile.
package struct NewTrade: Sendable {
  package let sale: Sale
  package let receipt: Receipt
  /// The profile when this node proposed the trade, which is the one that it decided by.
  let proposalProfile: Bulletin?
  package let latestProfile: Bulletin?

  /// What the ledger is told, in this order. The profiles are decoded here, so that the writer does not wait for that.
  package var events: [LedgerEvent] {
    var events = [LedgerEvent.traded(sale, receipt)]
    let latest = latestProfile?.signedProfile
    let proposed = proposalProfile?.bytes == latestProfile?.bytes ? latest : proposalProfile?.signedProfile
    if let proposed { events.append(.proposedUnder(proposed, sale.trade)) }
    if let latest { events.append(.profile(latest)) }
    return events
  }
}

/// The trades that have settled, until those of this node can be relied on.
package struct SettlingTrades {
  /// At least this many proposals are remembered. Failed ones are not removed one by one.
  private static let rememberedProposals = 4096

  private var candidates: [TradeID] = []
  /// The trades from before the start, which the core stores once more.
  private var known: Set<TradeID> = []
  /// The provider's profile at each own proposal. A provider could lower it before it accepts.
  private var proposalProfiles: [Terms: Bulletin] = [:]
  private var olderProposalProfiles: [Terms: Bulletin] = [:]

  package init() {}

  package var isEmpty: Bool { candidates.isEmpty }

  /// Notes the providers' profiles for the proposals in one of our entries.
  package mutating func noteProposals(in operations: [Operation], board: BulletinBoard) {
    for operation in operations {
      switch operation {
      case .propose(let terms): noteProposal(terms.statement, board: board)
      case .purchase(let legs): for leg in legs { noteProposal(leg.statement, board: board) }
      default: break
      }
    }
  }

  private mutating func noteProposal(_ terms: Terms, board: BulletinBoard) {
    if proposalProfiles.count >= Self.rememberedProposals {
      olderProposalProfiles = exchange(&proposalProfiles, with: [:])
    }
    proposalProfiles[terms] = board.profile(of: terms.provider)
  }

  private mutating func takeProfile(atProposalOf terms: Terms) -> Bulletin? {
    proposalProfiles.removeValue(forKey: terms) ?? olderProposalProfiles.removeValue(forKey: terms)
  }

  /// Notes the trades of a core that has just started. The ledger reads the published ones itself.
  package mutating func noteStart(of core: NodeCore) {
    for trade in core.settledOwnTrades {
      if core.isPublished(trade) { known.insert(trade.id) } else { candidates.append(trade.id) }
    }
  }

  /// The core stores every trade that settles, whether by an entry, by a checkpoint or by a peer's receipt.
  package mutating func note(_ effect: NodeEffect) {
    guard case .changeHistory(.keepTrade(let price, _)) = effect, known.remove(price.id) == nil else { return }
    candidates.append(price.id)
  }

  /// The trades of this node among them that can be relied on. Those whose own entry is not on disk yet stay.
  package mutating func take(from core: NodeCore) -> [NewTrade] {
    guard !isEmpty else { return [] }
    let keys = core.ownKeys
    var found: [NewTrade] = []
    var waiting: [TradeID] = []
    for id in candidates {
      guard let trade = core.tradeTable[id], trade.isSettled(withOneOf: keys) else { continue }
      if !core.isPublished(trade) {
        waiting.append(id)
      } else if let own = core.ownTrade(trade) {
        let terms = own.sale.terms
        found.append(
          NewTrade(
            sale: own.sale, receipt: own.receipt, proposalProfile: takeProfile(atProposalOf: terms),
            latestProfile: core.board.profile(of: terms.provider)))
      }
    }
    candidates = waiting
    return found
  }
}

extension Operation {
  package var placesOffer: Bool {
    if case .place(.offer) = self { true } else { false }
  }
}

extension Trade {
  fileprivate func isSettled(withOneOf keys: [NodeID]) -> Bool {
    state == .settled && (keys.contains(terms.provider) || keys.contains(terms.buyer))
  }
}

extension NodeCore {
  fileprivate func ownTrade(_ trade: Trade) -> OwnTrade? {
    let terms = trade.terms
    var memory = UInt32(clamping: genesis.gpuClasses.first { $0.id == terms.gpuClass }?.vramMiB ?? 0)
    if case .offer(let offer)? = book.state(of: terms.offer)?.order.body, offer.attributes.numbers[.vram] > 0 {
      memory = offer.attributes.numbers[.vram]
    }
    return trade.receipt.map { (Sale(terms, memoryMiB: memory), $0) }
  }

  fileprivate var settledOwnTrades: [Trade] {
    let keys = ownKeys
    return tradeTable.latest { $0.isSettled(withOneOf: keys) }
  }

  /// All settled trades of this node's keys.
  ///
  /// - Complexity: O(trades).
  package var ownTrades: [OwnTrade] { settledOwnTrades.filter(isPublished).compactMap(ownTrade) }
}
