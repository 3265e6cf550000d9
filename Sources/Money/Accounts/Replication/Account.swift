import Deposits
import Lightning
import LightningPayments
import Market
import NodeCrypto
import Payments
import Records
import Settlement
import Wire

/// The account with one owner: its record, how far the disk and the other node have it, and what it adds up to.
struct Account: Sendable {
  /// The bytes of entries in one message, which leaves room for two conditions and all hashes.
  private static let pageBytes = 44_000

  /// How far this node has got in sending the groups that differ.
  private enum Pass: Hashable {
    case running(after: Digest?)
    case finished
  }

  /// The other owner's present key.
  let node: NodeID
  var keys: Set<NodeID>
  var journal: Journal
  /// Whether it is stored. The account with a node that has only asked for conditions is not.
  private(set) var isOpen = false
  /// Whether this node's owner has opened it, in order to pay.
  var isWanted = false
  /// Whether this node has signed something about a claim that the other node is a party of.
  var hasClaims = false
  /// Its number, with which token transfers are tagged; 0 without one.
  var number: Int64 = 0
  var recovery = Recovery()
  var arrears = Arrears()
  /// How much of the other node's deposits counted as cover when its credit was last reviewed, in micro-units.
  var coverMicros: Int64 = 0
  /// The time that this node has neither signed for nor paid ahead. The other node takes that for arrears.
  var disputedTime: Arrears = Arrears()
  /// Whether this node's deposits had stopped counting as cover for that reason, at the same review.
  var areDepositsSuspended: Bool = false
  /// How much of ``Journal/creditedMicros`` the owner has released for payout.
  var releasedMicros: Int64 = 0
  var heardSponsorship: HeardSponsorship?
  var lightning = LightningLink()
  /// The leases from the other node that run unattended, with what each costs if it runs to its end. A restart forgets
  /// them until their next reading.
  var unattendedLeases: [TradeID: (end: Timestamp, micros: Int64)] = [:]
  /// When the other node last sent a message or the owner asked about it.
  var lastUse = Timestamp.zero
  /// When the other node is dialled next for a comparison.
  var nextCall = Timestamp.zero
  /// When it was dialled for one last.
  var lastCall: Timestamp = .zero
  var lastAnsweredCall: Timestamp = .zero

  private(set) var replica = Replica(AccountRecord())
  private var unwritten: [Digest: AccountEntry] = [:]
  private var unwrittenRows: [StoredRow] = []
  private var writing: [(revision: Int, entries: [AccountEntry])] = []
  private var hasUnwrittenConditions = false

  /// What the other node has, by its last message; nil when it has to be asked.
  private(set) var theirs: AccountRecord.Summary?
  /// The entries that this node has signed and not sent yet. They go first, which usually makes a pass unnecessary.
  private var news: Set<Digest> = []
  private var pass = Pass.running(after: nil)
  var comparison = Comparison()

  init(with node: NodeID, ownKeys: [NodeID]) {
    self.node = node
    keys = [node]
    journal = Journal(ownKeys: ownKeys, other: node)
  }

  var record: AccountRecord { replica.record }

  /// What the other node has stated to this one.
  var theirConditions: Conditions? { record.conditions[node]?.statement }

  /// Whether nothing ties this node to the other: no trade, no final payment, no deposit, no claim on proceeds, and no
  /// wish to pay it.
  var isStranger: Bool {
    let hasOwnClaim = record.waitingPayments.values.contains { journal.ownKeys.contains($0.author) }
    let hasDeposit =
      record.receiptCount > 0 || record.channels.values.contains { $0.salt.hasRenter(among: journal.ownKeys) }
    let wishesToPay = isWanted || !lightning.payer.isEmpty
    return record.chargeCount == 0 && !record.hasAgreedPayment && !hasOwnClaim && !wishesToPay && !hasDeposit
      && !hasClaims
  }

  /// Whether a payment that `author` has signed waits for the second signature.
  func hasWaitingPayment(by author: NodeID) -> Bool { record.waitingPayments.values.contains { $0.author == author } }

  // MARK: Changes

  /// From now on the account is stored.
  mutating func open(isStored: Bool = false) {
    guard !isOpen else { return }
    isOpen = true
    guard !isStored else { return }
    hasUnwrittenConditions = true
    replica.setNeedsWrite()
  }

  /// Adds what is already on disk, and counts it.
  mutating func absorb(_ entry: AccountEntry) {
    _ = replica.absorb { $0.insert(entry) }
    journal.post(entry)
  }

  mutating func absorb(_ conditions: Signed<Conditions>) { _ = replica.absorb { $0.insert(conditions) } }

  /// Adds an entry, which counts once it is on disk.
  mutating func add(_ entry: AccountEntry, isOwn: Bool) {
    var merged: AccountEntry?
    replica.change { record in
      merged = record.insert(entry)
      return merged != nil
    }
    guard let merged else { return }
    open()
    unwritten[merged.key] = merged
    guard isOwn else { return }
    news.insert(merged.key)
    nextCall = .zero
  }

  mutating func add(_ conditions: Signed<Conditions>) {
    var isNew = false
    replica.change { record in
      isNew = record.insert(conditions)
      return isNew
    }
    hasUnwrittenConditions = hasUnwrittenConditions || isNew
  }

  /// Writes a row that is private to this node along with the account.
  mutating func store(_ row: StoredRow) {
    open()
    unwrittenRows.append(row)
    replica.setNeedsWrite()
  }

  // MARK: The disk

  /// The rows to write now; nil when there are none.
  mutating func takeWrite(own: NodeID) -> (rows: [StoredRow], revision: Int)? {
    guard let revision = replica.takeWrite() else { return nil }
    guard isOpen else {
      replica.didWrite(revision: revision)
      return nil
    }
    let entries = unwritten.sorted { $0.key < $1.key }.map(\.value)
    var rows = entries.map { StoredRow(.account, key: $0.key.bytes, bytes: AccountMessage(entries: [$0]).encoded()) }
    if hasUnwrittenConditions {
      var message = AccountMessage()
      message.conditions = record.conditions
      rows.append(StoredRow(.account, key: conditionsKey(own: own), bytes: message.encoded()))
    }
    rows += exchange(&unwrittenRows, with: [])
    unwritten = [:]
    hasUnwrittenConditions = false
    writing.append((revision, entries))
    return (rows, revision)
  }

  /// Counts the entries that are on disk now, and returns them.
  mutating func didWrite(revision: Int) -> [AccountEntry] {
    let entries = writing.filter { $0.revision <= revision }.flatMap(\.entries)
    writing.removeAll { $0.revision <= revision }
    replica.didWrite(revision: revision)
    for entry in entries { journal.post(entry) }
    if !entries.isEmpty { comparison.reconsider() }
    return entries
  }

  /// The deletion of all of the account's rows.
  func deletion(own: NodeID) -> [StoredRow] {
    let keys = record.entries.map(\.key.bytes) + [conditionsKey(own: own)]
    let invoices = lightning.payee.invoices.map { StoredRow(.openInvoice, key: $0.hash.bytes, bytes: nil) }
    return keys.map { StoredRow(.account, key: $0, bytes: nil) } + invoices
  }

  private func conditionsKey(own: NodeID) -> [UInt8] {
    let key: Digest = Blake2b.hash(Array("conditions".utf8) + own.bytes + node.bytes)
    return key.bytes
  }

  // MARK: The other node

  /// Forgets what the other node has: it may have restored a backup, or changed its conditions.
  mutating func compareAgain() {
    theirs = nil
    pass = .running(after: nil)
    replica.compareAgain()
  }

  /// Notes a message, after its content was added.
  mutating func heard(_ message: AccountMessage, now: Timestamp) {
    let summary = AccountRecord.Summary(conditions: message.conditions, groups: message.groups)
    let hasChanged = summary != theirs
    theirs = summary
    let isSame = summary == replica.absorb { $0.summary() }
    if isSame {
      news = []
      pass = .running(after: nil)
    } else if hasChanged || pass != .finished {
      if pass == .finished { pass = .running(after: nil) }
      replica.compareAgain()
    }
    if isSame { comparison = Comparison() } else { comparison.note(message, record, now: now) }
    replica.heard(isSame: isSame, asks: message.asks)
  }

  /// The message that is due, until the other node is known to have the same record.
  mutating func takeMessage(backoff: Backoff, now: Timestamp) -> AccountMessage? {
    guard let turn = replica.takeTurn(backoff: backoff, now: now) else { return nil }
    let summary = replica.absorb { $0.summary() }
    var message = AccountMessage()
    message.asks = turn == .question
    message.isOpen = isOpen
    message.conditions = summary.conditions
    message.groups = summary.groups
    // A repeated question means that something was lost or refused.
    if turn == .question, replica.questionCount > 1, pass == .finished { pass = .running(after: nil) }
    let unsent = news.sorted().compactMap { record[$0] }
    news = []
    if !unsent.isEmpty {
      _ = Self.fill(&message, with: unsent)
    } else if !replica.isShared, let theirs, case .running(let cursor) = pass {
      let last = Self.fill(&message, with: record.entries(missingFrom: theirs, after: cursor))
      pass = last.map { .running(after: $0) } ?? .finished
    }
    return message
  }

  /// Adds entries until the message is full.
  ///
  /// - Returns: the key of the last one if more are left.
  private static func fill(_ message: inout AccountMessage, with entries: some Sequence<AccountEntry>) -> Digest? {
    var room = pageBytes
    var last: Digest?
    for entry in entries {
      var alone = WireAccount()
      entry.append(to: &alone)
      room -= alone.encoded().count
      if room < 0, last != nil { return last }
      message.add(entry)
      last = entry.key
    }
    return nil
  }
}
