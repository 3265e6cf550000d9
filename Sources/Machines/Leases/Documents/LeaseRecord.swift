import Market
import NodeCrypto
import ProviderTerms
import Records

/// What a node knows of a lease: the documents that count of all that it has made or received.
///
/// Records merge like a maximum: two nodes that have seen the same documents hold the same record, in whatever order and
/// however often the documents arrived. The greatest document of each kind counts. An end that only one party has signed
/// counts until there is one that both have signed.
public struct LeaseRecord: Hashable, Sendable {
  /// The renter's latest setup.
  public private(set) var setup: SignedSetup?
  /// The ready that counts.
  public private(set) var ready: SignedReady?
  /// The result of the latest speed test.
  public private(set) var speed: Cosigned<SpeedResult>?
  /// The end that both parties have signed.
  public private(set) var agreedEnd: SignedEnd?
  /// The end that only the provider has signed; nil once there is one that both have.
  public private(set) var providerEndStatement: SignedEnd?
  /// The end that only the renter has signed; nil once there is one that both have.
  public private(set) var renterEndStatement: SignedEnd?
  /// The provider's notice that it interrupts the lease.
  public private(set) var interruption: SignedInterruption?
  /// The provider's latest reading, with its signature alone.
  private(set) var latestReading: SignedReading?
  /// The highest reading that both parties have signed.
  public private(set) var agreedReading: SignedReading?

  /// The record of a lease of which nothing is known but its receipt.
  public init() {}

  /// Whether both parties have signed that the machine could be used.
  public var isCountersigned: Bool { ready?.countersignature != nil }
  /// Whether the renter has authorized the lease to run while its node is off.
  public var isUnattended: Bool { setup?.setup.isUnattended == true }
  /// Whether the lease continues another one, and may begin while the renter's node is off.
  public var isUnattendedExtension: Bool { isUnattended && setup?.setup.continues != nil }
  /// Whether the renter has accepted the machine, so that it is let in and billed. It does so by signing the ready, or
  /// in advance for an unattended extension.
  public var isAccepted: Bool { isCountersigned || (isUnattendedExtension && ready != nil) }
  /// Whether the provider has cancelled the booking because it was not covered.
  public var hasLapsed: Bool { !isAccepted && reading == nil && ends.contains { $0.end.reason == .unpaid } }
  /// Whether both parties have signed that the renter has cancelled the booking, and nothing is billed for it.
  public var isCancelled: Bool { reading == nil && agreedEnd?.end.isGivenBack == true }

  /// Whether a party has ended the lease before the end of its window.
  public var hasEnd: Bool { agreedEnd != nil || providerEndStatement != nil || renterEndStatement != nil }

  /// What the latest speed test has shown.
  public var speedReport: SpeedReport? { speed?.statement.report }

  /// The end that only this party has signed.
  public func endStatement(of party: Party) -> SignedEnd? {
    party == .provider ? providerEndStatement : renterEndStatement
  }

  /// The reading that waits for the renter's signature.
  public var unconfirmedReading: SignedReading? {
    guard let latest = latestReading?.reading, let agreed = agreedReading?.reading else { return latestReading }
    return (latest.gpuSeconds, latest.number) > (agreed.gpuSeconds, agreed.number) ? latestReading : nil
  }

  /// Where the meter stands according to the provider.
  public var reading: Reading? { (unconfirmedReading ?? agreedReading)?.reading }
  /// Whether the provider has paused the machine.
  public var isPaused: Bool { reading?.isPaused == true }

  /// What can be shown to strangers: the agreed reading and the ends. A setup may have secrets.
  public var proof: LeaseRecord {
    var proof = billing
    proof.latestReading = nil
    return proof
  }

  /// The documents that decide what the lease costs: the readings and the ends.
  public var billing: LeaseRecord {
    var billing = self
    billing.setup = nil
    billing.ready = nil
    billing.speed = nil
    billing.interruption = nil
    return billing
  }

  var readings: [SignedReading] { [latestReading, agreedReading].compactMap { $0 } }

  /// All ends, the provider's claim first.
  public var ends: [SignedEnd] { [agreedEnd, providerEndStatement, renterEndStatement].compactMap { $0 } }

  /// The end in which the provider has admitted its own fault.
  var admittedFault: End? { ends.first { $0.end.fault == .provider && $0.isSigned(by: .provider) }?.end }

  /// Adds a setup.
  public mutating func insert(_ other: SignedSetup) { setup = Self.greatest(setup, other) }

  /// Adds a ready.
  public mutating func insert(_ other: SignedReady) { ready = Self.greatest(ready, other) }

  /// Adds the result of a speed test.
  public mutating func insert(_ other: Cosigned<SpeedResult>) { speed = Self.greatest(speed, other) }

  /// Adds a notice.
  public mutating func insert(_ other: SignedInterruption) { interruption = Self.greatest(interruption, other) }

  /// Adds a reading.
  public mutating func insert(_ other: SignedReading) {
    if other.isAgreed {
      agreedReading = Self.greatest(agreedReading, other)
    } else {
      latestReading = Self.greatest(latestReading, other)
    }
  }

  /// Adds an end.
  public mutating func insert(_ other: SignedEnd) {
    if other.isAgreed {
      agreedEnd = Self.greatest(agreedEnd, other)
      providerEndStatement = nil
      renterEndStatement = nil
    } else if agreedEnd == nil {
      if other.author == .provider {
        providerEndStatement = Self.greatest(providerEndStatement, other)
      } else {
        renterEndStatement = Self.greatest(renterEndStatement, other)
      }
    }
  }

  /// Adds all that another record has.
  public mutating func merge(_ other: LeaseRecord) {
    if let setup = other.setup { insert(setup) }
    if let ready = other.ready { insert(ready) }
    if let speed = other.speed { insert(speed) }
    if let interruption = other.interruption { insert(interruption) }
    for end in other.ends { insert(end) }
    for reading in other.readings { insert(reading) }
  }

  private static func greatest<Document: Comparable>(_ known: Document?, _ other: Document) -> Document {
    known.map { max($0, other) } ?? other
  }

  /// Checks every document in it that `known`, which was checked before, does not have.
  public func verify(
    _ sale: Sale, network: NetworkID, known: LeaseRecord = LeaseRecord()
  ) throws(DocumentError) {
    if let setup, setup != known.setup { try setup.verify(sale, network: network) }
    if let ready, ready != known.ready { try ready.verify(sale, network: network) }
    if let speed, speed != known.speed { try speed.verify(sale, network: network) }
    if let interruption, interruption != known.interruption { try interruption.verify(sale, network: network) }
    for end in ends where !known.ends.contains(end) { try end.verify(sale.terms, network: network) }
    for reading in readings where !known.readings.contains(reading) { try reading.verify(sale, network: network) }
  }
}
