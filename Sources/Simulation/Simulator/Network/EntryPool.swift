import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement

/// The number of an entry in its run's ``EntryPool``.
typealias EntryNumber = Int32

/// Every entry of a run, stored once, with the result of its verification.
///
/// Nodes store the number of an entry instead of the entry. Each entry is verified once, with real signatures, so that
/// a run's time goes into the protocol and not into repeated cryptography.
public final class EntryPool {
  private struct Key: Hashable {
    let id: EntryID
    let signature: Signature
  }

  private let codec: OperationCodec
  private let laterCodec: OperationCodec
  private let network: NetworkID
  private var numbers: [Key: EntryNumber] = [:]
  /// The terms of a trade come again in several entries.
  private var validChecks: Set<SignatureCheck> = []
  /// All nodes hold the same receipts.
  private var validReceipts: Set<Receipt> = []
  private var bulletins: [[UInt8]: Result<Bulletin, BulletinFault>] = [:]
  private var entries: ContiguousArray<SignedEntry> = []
  private var results: ContiguousArray<Result<[Operation], EntryFault>?> = []
  /// The same as the ``LaterVersion`` finds them.
  private var laterResults: [EntryNumber: Result<[Operation], EntryFault>] = [:]

  /// Creates an empty pool for a market.
  public init(genesis: Genesis) {
    codec = OperationCodec(genesis: genesis)
    laterCodec = OperationCodec(genesis: LaterVersion.reading(genesis))
    network = genesis.networkID
  }

  /// The number of distinct entries so far.
  public var count: Int { entries.count }

  func number(of entry: SignedEntry) -> EntryNumber {
    let key = Key(id: entry.id, signature: entry.signature)
    if let known = numbers[key] { return known }
    let number = EntryNumber(entries.count)
    numbers[key] = number
    entries.append(entry)
    results.append(nil)
    return number
  }

  subscript(_ number: EntryNumber) -> SignedEntry { entries[Int(number)] }

  /// The operations of an entry, or the reason why it is invalid, exactly as a node's verification finds them.
  ///
  /// - Parameter isLater: whether the node runs the ``LaterVersion``, which understands everything.
  public func result(of entry: SignedEntry, isLater: Bool = false) -> Result<[Operation], EntryFault> {
    let number = number(of: entry)
    if let known = isLater ? laterResults[number] : results[Int(number)] { return known }
    let result = check(entry, with: isLater ? laterCodec : codec)
    if isLater { laterResults[number] = result } else { results[Int(number)] = result }
    return result
  }

  /// What a proof of fraud is worth, as a node's verification decides it.
  func verdict(on proof: FraudProof, isLater: Bool) -> ProofVerdict {
    guard OperationCodec.signatureChecks(of: proof).allSatisfy(isValid) else { return .invalid }
    return (isLater ? laterCodec : codec).verdict(on: proof)
  }

  /// A bulletin, or the reason why it is invalid.
  func result(ofBulletin bytes: [UInt8]) -> Result<Bulletin, BulletinFault> {
    if let known = bulletins[bytes] { return known }
    let result = Bulletin.verifying(bytes, network: network)
    bulletins[bytes] = result
    return result
  }

  func verify(_ receipt: Receipt) throws(ReceiptError) {
    if validReceipts.contains(receipt) { return }
    _ = try receipt.verify(network: network)
    validReceipts.insert(receipt)
  }

  private func check(_ entry: SignedEntry, with codec: OperationCodec) -> Result<[Operation], EntryFault> {
    let operations: [Operation]
    do { operations = try codec.operations(of: entry) } catch { return .failure(EntryFault(error.description)) }
    for check in OperationCodec.signatureChecks(of: entry, operations: operations) where !isValid(check) {
      return .failure(EntryFault("a bad signature of \(check.node.short())"))
    }
    return .success(operations)
  }

  private func isValid(_ check: SignatureCheck) -> Bool {
    if validChecks.contains(check) { return true }
    guard let key = try? VerifyingKey(check.node),
      key.isValid(check.signature, over: check.message, domain: check.domain, network: network)
    else { return false }
    validChecks.insert(check)
    return true
  }
}
