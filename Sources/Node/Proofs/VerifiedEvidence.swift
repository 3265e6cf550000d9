import Claims
import Foundation
import Leases
import Market
import NodeAPI
import NodeCrypto
import Profiles
import Records
import Settlement

/// Why an evidence file is invalid.
struct EvidenceError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// The documents of an evidence file, once their signatures are checked and they are known to belong to its subject.
package struct VerifiedEvidence {
  struct Lease {
    let sale: Sale
    let record: LeaseRecord
    let paidMicros: Int64?
    var statedRevenueMicros: Int64?
  }

  let document: EvidenceDocument
  let network: NetworkID
  let provider: NodeID
  let period: Period
  private(set) var leases: [Lease] = []
  private(set) var claims: [ClaimFile] = []
  private(set) var service = Timetable()
  private(set) var profile: Profile?
  /// The keys that act as the provider in the documents, and that are not the one that the file names.
  private(set) var otherProviderKeys: Set<NodeID> = []

  /// Checks everything but the file's summary and its own signature.
  package init(_ document: EvidenceDocument) throws {
    guard [.current, document.earlierVersion].contains(EvidenceVersion(rawValue: document.format)),
      let network = NetworkID(hex: document.network),
      let provider = NodeID(hex: document.provider), Field.isLine(document.currency, atMost: 16),
      0 <= document.startMs, document.startMs < document.endMs, document.endMs <= Timestamp.maximum
    else { throw EvidenceError("the format, the market, the provider or the period is malformed") }
    self.document = document
    self.network = network
    self.provider = provider
    period = Period(since: document.startMs, until: document.endMs)
    for (index, lease) in document.leases.enumerated() {
      do { try add(lease) } catch { throw EvidenceError("lease \(index + 1): \(error)") }
    }
    for (index, documents) in document.claims.enumerated() {
      do { try add(claim: documents) } catch { throw EvidenceError("claim \(index + 1): \(error)") }
    }
    try addService()
    try addProfile()
    try checkSubject()
    guard Set(leases.map(\.sale.trade)).count == leases.count, Set(claims.map(\.id)).count == claims.count else {
      throw EvidenceError("a lease or a claim appears twice")
    }
  }

  private static func bytes(_ base64: String) throws -> [UInt8] {
    guard let data = Data(base64Encoded: base64) else { throw EvidenceError("a proof is not valid Base64") }
    return Array(data)
  }

  private mutating func noteProvider(_ key: NodeID) {
    if key != provider { otherProviderKeys.insert(key) }
  }

  private mutating func add(_ lease: EvidenceDocument.Lease) throws {
    guard lease.receipt.network == document.network else {
      throw EvidenceError("the receipt belongs to another market")
    }
    let sale = Sale(try lease.receipt.verify().terms, memoryMiB: 0)
    var record = try LeaseMessage(decoding: Self.bytes(lease.proof)).record
    if let speed = lease.speed { record.insert(try Cosigned<SpeedResult>(decoding: Self.bytes(speed))) }
    try record.verify(sale, network: network)
    try add(Lease(sale: sale, record: record, paidMicros: lease.paidMicros, statedRevenueMicros: lease.revenueMicros))
  }

  private mutating func add(_ lease: Lease) throws {
    let terms = lease.sale.terms
    guard terms.currency == document.currency else { throw EvidenceError("it is in another currency") }
    guard lease.record.speed?.isAgreed != false else { throw EvidenceError("its speed test has only one signature") }
    guard (0...terms.total.micros).contains(lease.paidMicros ?? 0) else {
      throw EvidenceError("the amount paid is more than the cost")
    }
    if let revenue = lease.statedRevenueMicros {
      guard let paid = lease.paidMicros, (paid...terms.total.micros).contains(revenue) else {
        throw EvidenceError("the revenue is not between the amount paid and the total on the receipt")
      }
    }
    noteProvider(terms.provider)
    leases.append(lease)
  }

  private mutating func add(claim encoded: [String]) throws {
    let records = try encoded.map { try ClaimRecord(decoding: Self.bytes($0)) }
    guard case .claim(let signed)? = records.first else { throw EvidenceError("its first document is not the claim") }
    var file = ClaimFile(signed)
    noteProvider(file.claim.provider)
    for record in records {
      try record.verify(network: network)
      guard record.claim == file.id else { throw EvidenceError("a document is about another claim") }
      switch record {
      case .claim, .instruction: break
      case .status, .posting, .statement: noteProvider(record.signer)
      }
      file.insert(record)
    }
    claims.append(file)
  }

  private mutating func addService() throws {
    for block in document.service {
      let isInOrder = max(service.end, period.since) <= block.startMs && block.startMs < block.endMs
      guard isInOrder, block.endMs <= document.endMs, (1...Int64(Int32.max)).contains(block.gpus) else {
        throw EvidenceError("the periods in service overlap or lie outside the file's period")
      }
      service.append(
        GPUBlock(
          gpus: block.gpus, start: block.startMs, end: block.endMs))
    }
  }

  private mutating func addProfile() throws {
    guard let encoded = document.profile else { return }
    let content = try BulletinContent(decoding: Self.bytes(encoded))
    try content.verify(network: network)
    guard case .profile(let signed) = content else {
      throw EvidenceError("the profile field does not contain a profile")
    }
    noteProvider(signed.signer)
    profile = signed.profile
  }

  /// Checks that nothing is in the file that its title does not cover.
  private mutating func checkSubject() throws {
    let belongs: Bool
    switch document.kind {
    case .period:
      belongs =
        document.subject == nil && document.issuer == document.provider
        && leases.allSatisfy { lease in
          let time = lease.record.agreedReading?.reading.time ?? lease.sale.terms.end
          return period.since < time && time <= period.until
        }
    case .lease:
      guard leases.count == 1, let sale = leases.first?.sale else {
        throw EvidenceError("it must contain exactly one lease")
      }
      belongs =
        sale.trade.hex == document.subject && sale.terms.provider == provider
        && period == Period(since: sale.terms.start, until: sale.terms.end) && claims.allSatisfy { $0.claim.isOn(sale) }
    case .claim:
      guard claims.count == 1, let file = claims.first else { throw EvidenceError("it must contain exactly one claim") }
      belongs =
        file.id.hex == document.subject && file.claim.provider == provider
        && period == Period(since: file.claim.start, until: file.claim.end)
        && leases.allSatisfy { file.claim.isOn($0.sale) }
      for sale in file.sales where file.claim.earnings?.overlap(with: sale.terms) ?? 0 > 0 {
        try add(Lease(sale: sale.charge.sale, record: sale.charge.record, paidMicros: sale.paidMicros))
      }
    }
    // Only the provider can state what was paid and what was in service.
    let hasProvidersWord = !document.service.isEmpty || document.leases.contains { $0.paidMicros != nil }
    guard belongs, let issuer = NodeID(hex: document.issuer) else {
      throw EvidenceError("it has documents that do not belong to its subject")
    }
    if hasProvidersWord { noteProvider(issuer) }
  }
}

extension EvidenceDocument {
  /// Checks all signatures, and that the summary follows from what is signed.
  func verify() throws -> EvidenceSummary {
    let verified = try VerifiedEvidence(self)
    let computed = verified.summary
    guard summary == computed else { throw EvidenceError("the summary does not match the documents") }
    guard let author = NodeID(hex: issuer), let signature = signature.flatMap({ Signature(hex: $0) }),
      try VerifyingKey(author).isValid(signature, over: signedBytes(), domain: .evidence, network: verified.network)
    else { throw EvidenceError("the issuer's signature on this file is not valid") }
    return computed
  }

  /// The version that earlier releases gave such a file.
  fileprivate var earlierVersion: EvidenceVersion {
    if leases.contains(where: { $0.speed != nil }) { return .measured }
    return leases.contains { $0.revenueMicros != nil } ? .extended : .first
  }
}

extension Claim {
  /// Whether it is a claim of a lease's renter on that lease's hours.
  fileprivate func isOn(_ sale: Sale) -> Bool {
    guard let hours, hours.lease == sale.trade, hours.gpuClass == sale.terms.gpuClass else { return false }
    return provider == sale.terms.provider && grantor == sale.terms.buyer && sale.hours.contains(hours.timetable)
  }
}
