import Leases
import Market
import NodeCrypto
import Settlement

/// All that a node knows about one claim. Files merge like a maximum.
public struct ClaimFile: Sendable {
  private struct InstructionKey: Hashable {
    let signer: NodeID
    let kind: ClaimInstruction.Kind
  }

  private struct StatementKey: Hashable {
    let party: NodeID
    let month: Month
  }

  /// The claim's id.
  public let id: ClaimID
  package let signedClaim: Signed<Claim>
  package private(set) var signedStatus: Signed<ClaimStatus>?
  /// Counts the changes of the file.
  public private(set) var version = 0
  private var instructions: [InstructionKey: Signed<ClaimInstruction>] = [:]
  private var signedPostings: [ClaimPosting.Key: Signed<ClaimPosting>] = [:]
  private var signedStatements: [StatementKey: Signed<ShareStatement>] = [:]
  /// The sum of the proceeds that the postings credit to beneficiaries.
  private var postedProceeds: Int128 = 0
  /// What each party was credited beyond what its reported sales have brought.
  private var excessProceeds: [NodeID: Int128] = [:]

  /// A file with nothing but the claim.
  public init(_ signed: Signed<Claim>) {
    id = ClaimRecord.claim(signed).claim
    signedClaim = signed
  }

  /// What was granted.
  public var claim: Claim { signedClaim.statement }

  /// The provider's record; nil until it has decided.
  public var status: ClaimStatus? { signedStatus?.statement }

  /// Whether the claim is in force, or may come into force.
  public var isOpen: Bool { status?.stage != .closed }

  /// Adds a document about this claim, unless a later version is known.
  public mutating func insert(_ document: ClaimRecord) {
    func replaces(_ known: ClaimRecord?) -> Bool { known.map(document.supersedes) ?? true }
    switch document {
    case .claim: return
    case .instruction(let signed):
      let key = InstructionKey(signer: signed.signer, kind: signed.statement.action.kind)
      guard replaces(instructions[key].map(ClaimRecord.instruction)) else { return }
      instructions[key] = signed
    case .status(let signed):
      guard replaces(signedStatus.map(ClaimRecord.status)) else { return }
      signedStatus = signed
    case .posting(let signed):
      let posting = signed.statement
      guard replaces(signedPostings[posting.key].map(ClaimRecord.posting)) else { return }
      let formerExcess = signedPostings[posting.key].map { excessMicros(of: $0.statement) } ?? 0
      excessProceeds[posting.party, default: 0] += Int128(excessMicros(of: posting) - formerExcess)
      let former = signedPostings.updateValue(signed, forKey: posting.key)?.statement.micros ?? 0
      let isSurplus = claim.kind == .pledge && posting.party == claim.grantor
      if posting.kind == .proceeds, !isSurplus { postedProceeds += Int128(posting.micros - former) }
    case .statement(let signed):
      let key = StatementKey(party: signed.statement.party, month: signed.statement.month)
      guard replaces(signedStatements[key].map(ClaimRecord.statement)) else { return }
      signedStatements[key] = signed
    }
    version += 1
  }

  mutating func forgetInstructions(of signers: Set<NodeID>) {
    instructions = instructions.filter { !signers.contains($0.key.signer) }
  }

  /// All documents: the claim first, and the others by ascending keys.
  public var documents: [ClaimRecord] {
    var others = instructions.values.map(ClaimRecord.instruction) + signedPostings.values.map(ClaimRecord.posting)
    others +=
      signedStatements.values.map(ClaimRecord.statement) + [signedStatus].compactMap { $0.map(ClaimRecord.status) }
    return [.claim(signedClaim)] + others.map { ($0.key, $0) }.sorted { $0.0 < $1.0 }.map(\.1)
  }

  // MARK: Parties

  /// The first beneficiary, then each one to which the claim was transferred.
  public var beneficiaries: [NodeID] { [claim.beneficiary] + (status?.transfers.map(\.beneficiary) ?? []) }

  /// The present beneficiary.
  public var beneficiary: NodeID { status?.transfers.last?.beneficiary ?? claim.beneficiary }

  /// The beneficiary of a lease that ends at a moment.
  public func beneficiary(ofLeaseEnding end: Timestamp) -> NodeID {
    status?.transfers.last { $0.time < end }?.beneficiary ?? claim.beneficiary
  }

  /// The nodes other than the provider that are told about the claim, each once. A lender hears of a pledge only once
  /// its hours are paid for.
  public var parties: [NodeID] {
    let isLenderTold = claim.kind != .pledge || status?.offeredAt != nil
    let named = [claim.grantor] + (isLenderTold ? beneficiaries : []) + [status?.transferee].compactMap { $0 }
    return Set(named).subtracting([claim.provider]).sorted()
  }

  // MARK: Instructions

  /// The latest instruction of a kind that one of some keys has signed.
  package func instruction(_ kind: ClaimInstruction.Kind, by keys: Set<NodeID>) -> Signed<ClaimInstruction>? {
    let found = keys.compactMap { instructions[InstructionKey(signer: $0, kind: kind)] }
    return found.max { ($0.statement.time, $0.signer) < ($1.statement.time, $1.signer) }
  }

  /// The nodes to which a holder has offered the claim, including those that have declined it and are no party.
  package var proposedTransferees: [NodeID] {
    instructions.values.compactMap { signed in
      if case .transfer(let node) = signed.statement.action { node } else { nil }
    }
  }

  /// The time of the latest instruction that one of some keys has signed; zero without one.
  package func latestInstructionTime(by keys: Set<NodeID>) -> Timestamp {
    instructions.filter { keys.contains($0.key.signer) }.map(\.value.statement.time).max() ?? .zero
  }

  /// Whether one of some keys has signed that it accepts the claim.
  public func isAccepted(by keys: Set<NodeID>) -> Bool { instruction(.accept, by: keys) != nil }

  // MARK: Money

  /// The postings that this node knows, the earliest first.
  public var postings: [ClaimPosting] {
    unorderedPostings.map { ($0.time, $0.id, $0) }
      .sorted { ($0.0, $0.1) < ($1.0, $1.1) }.map(\.2)
  }

  var unorderedPostings: [ClaimPosting] { signedPostings.values.map(\.statement) }

  package var postingCount: Int { signedPostings.count }

  /// The posting of a kind to a party; for proceeds, that of one sale.
  public func posting(_ kind: ClaimPosting.Kind, to party: NodeID, of trade: TradeID? = nil) -> ClaimPosting? {
    signedPostings[ClaimPosting.Key(claim: id, party: party, kind: kind, trade: trade)]?.statement
  }

  /// The monthly statements that this node knows, the earliest first.
  public var statements: [ShareStatement] {
    signedStatements.values.map(\.statement).sorted { ($0.month, $0.party) < ($1.month, $1.party) }
  }

  public func statement(of month: Month, to party: NodeID) -> ShareStatement? {
    signedStatements[StatementKey(party: party, month: month)]?.statement
  }

  /// What the lender has been credited for pledged hours that were not delivered. It repays the debt as proceeds do.
  public var compensationMicros: Int64 {
    guard claim.kind == .pledge, status?.activatedAt != nil else { return 0 }
    return posting(.refund, to: claim.beneficiary)?.micros ?? 0
  }

  /// The proceeds that beneficiaries have been credited, by the postings that this node knows.
  var postedMicros: Int64 { Int64(jsonClamping: postedProceeds + Int128(compensationMicros)) }

  /// The proceeds that beneficiaries have been credited, by all that this node knows.
  public var distributedMicros: Int64 { max(postedMicros, status?.distributedMicros ?? 0) }

  /// What the holder of a share was credited beyond its part of the reported sales; negative if it got too little. A
  /// credit cannot fall, so what a refund leaves here is set off against the next ones.
  func excessMicros(to party: NodeID) -> Int64 { Int64(jsonClamping: excessProceeds[party] ?? 0) }

  private func excessMicros(of posting: ClaimPosting) -> Int64 {
    posting.sale.map { posting.micros - claim.proceeds(of: $0) } ?? 0
  }

  /// What is left of the cap, which for a pledge is the debt; nil without a cap.
  public var outstandingMicros: Int64? {
    claim.capMicros.map { max(0, $0 - distributedMicros - (status?.repaidMicros ?? 0)) }
  }

  // MARK: Hours

  /// The hours of its lease that no other claim can have.
  public var committedHours: Timetable {
    isOpen ? claim.hours?.timetable ?? Timetable() : status?.withheld ?? Timetable()
  }
}
