import Gossip
import Market
import NodeCore
import Wire

/// The entries written in any explored run, each with the message that delivers it.
final class EntryRegistry {
  private let pool: EntryPool
  private var pushes: [[UInt8]] = []

  init(genesis: Genesis) { pool = EntryPool(genesis: genesis) }

  /// The number of distinct entries.
  var count: Int { pool.count }

  func number(of entry: SignedEntry) -> Int { Int(pool.number(of: entry)) }

  subscript(_ number: Int) -> SignedEntry { pool[EntryNumber(number)] }

  /// The message that delivers an entry.
  func push(_ number: Int) -> [UInt8] {
    while pushes.count <= number {
      var push = WirePush()
      push.entries = [self[pushes.count].wire]
      pushes.append(OutgoingMessage.encode(.push(push)))
    }
    return pushes[number]
  }

  /// The result of a node's verification of an entry.
  func result(of entry: SignedEntry) -> Result<[Operation], EntryFault> { pool.result(of: entry) }

  /// The operations of an entry; none for an invalid entry, which is reported by the node that receives it.
  func operations(of number: Int) -> [Operation] { (try? pool.result(of: self[number]).get()) ?? [] }

  /// The number of the entry that a message pushes; nil for other messages.
  func pushed(by message: [UInt8], among candidates: [Int]) -> Int? { candidates.last { push($0) == message } }
}
