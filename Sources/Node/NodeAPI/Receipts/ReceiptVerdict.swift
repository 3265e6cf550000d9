import Market
import NodeCrypto

/// The result of verifying one document.
public struct ReceiptVerdict: Codable, Hashable, Sendable {
  /// The file that contains the document. Nil if there is only one file.
  public var file: String?
  /// The receipt's position in the file, from 1.
  public var receipt: Int
  /// Whether the signatures and all statements in the document are valid.
  public var valid: Bool
  /// The trade's id. Nil when the receipt is not valid.
  public var trade: String?
  /// Why the document is not valid. Nil if it is valid.
  public var error: String?
  /// What both sides signed. Nil when the receipt is not valid.
  public var decoded: ReceiptDocument.Decoded?
  /// What is proven, when it is a proof of fraud instead of a receipt.
  public var fraud: FraudProofDocument.Decoded?
  /// What is proven, when the document is the proof of a broken lease.
  public var brokenLease: BrokenLeaseDocument.Decoded?
  /// Its sums, when the document is an invoice instead of a receipt.
  public var invoice: StatementSumDocument?
  /// What it shows, when the document is an evidence file.
  public var evidence: EvidenceSummary?
  /// The report, when the document is one of a power event.
  public var shed: ShedReportDocument?
  /// The parties' keys that have since been replaced, as far as the node knows. Nil if there are none.
  public var handovers: [Handover]?

  /// A party's key that has been replaced.
  public struct Handover: Codable, Hashable, Sendable {
    /// The key.
    public var key: String
    /// The key that took over.
    public var successor: String
    /// When the key was replaced.
    public var handedOverMs: Timestamp

    /// A handover of `key`.
    public init(key: String, successor: String, handedOverMs: Timestamp) {
      self.key = key
      self.successor = successor
      self.handedOverMs = handedOverMs
    }
  }

  /// Checks one JSON document, the receipt or the row of an export at `position` of a file. A document that does not
  /// decode is not valid.
  public init(file: String? = nil, position: Int, checking bytes: ArraySlice<UInt8>) {
    self.file = file
    receipt = position
    valid = false
    let document: ReceiptDocument
    var row: TradeExport.Row?
    do throws(NodeJSONError) {
      document = try NodeJSON.decode(from: bytes)
    } catch {
      row = try? NodeJSON.decode(TradeExport.Row.self, from: bytes)
      guard let row else {
        self.error = error.description
        return
      }
      document = row.receipt
    }
    do throws(ReceiptFileError) {
      let verified = try document.verify()
      // A row is computed from its receipt, which is safe only once that is verified.
      if let row, !row.matchesReceipt {
        error = "the exported row does not match its receipt"
        return
      }
      trade = verified.trade.hex
      decoded = document.decoded
      valid = true
    } catch {
      self.error = error.description
    }
  }

  /// The keys of the parties; none when the receipt is not valid.
  public var parties: [String] { decoded.map { [$0.provider, $0.buyer] } ?? [] }

  /// Takes from the `known` handovers those of the parties' keys.
  public mutating func note(_ known: [String: Handover]) {
    let found = parties.compactMap { known[$0] }
    handovers = found.isEmpty ? nil : found
  }

  /// The most receipts of one file; one of half a gigabyte has fewer.
  public static let maximumDocuments = 300_000
  /// The longest document in bytes. The longest there is, a proof of fraud, holds a network file and entries.
  public static let maximumDocumentBytes = 4 << 20

  /// Checks each receipt of a file: one document, or a list as `receipts --json` prints it. The others are checked even
  /// when one is damaged.
  ///
  /// - Throws: ``NodeJSONError`` when the file is neither.
  public static func check(file: some Sequence<UInt8>) throws(NodeJSONError) -> [ReceiptVerdict] {
    try documents(in: Array(file)).enumerated().map { ReceiptVerdict(position: $0.offset + 1, checking: $0.element) }
  }

  /// The documents of a file, each still to be decoded: those of a list, the rows of an export, or the only one.
  /// O(bytes).
  ///
  /// - Parameters:
  ///   - file: the file as it was saved, which ``PlainText`` reads.
  ///   - limit: the most documents. A list of anything else than receipts can have as many elements as the file has
  ///     bytes, and a verdict on each.
  /// - Throws: ``NodeJSONError/notJSON`` when the file is cut short or something else than JSON, and
  ///   ``NodeJSONError/tooMany(limit:)``.
  public static func documents(
    in file: [UInt8], atMost limit: Int = maximumDocuments
  ) throws(NodeJSONError) -> [ArraySlice<UInt8>] {
    let file = PlainText.utf8(file)
    guard let first = file.firstIndex(where: { !isBlank($0) }) else { throw .notJSON }
    let isList = file[first] == UInt8(ascii: "[")
    guard isList || file[first] == UInt8(ascii: "{") else { throw .notJSON }
    let closing = UInt8(ascii: isList ? "]" : "}")
    // The parts between the commas of the outermost list or object.
    var elements: [ArraySlice<UInt8>] = []
    var (start, index, depth) = (first + 1, first + 1, 0)
    while index < file.count {
      switch file[index] {
      case closing where depth == 0:
        let last = file[start..<index]
        if !elements.isEmpty || !last.allSatisfy(isBlank) { elements.append(last) }
        guard file[(index + 1)...].allSatisfy(isBlank), !elements.contains(where: { $0.allSatisfy(isBlank) }) else {
          throw .notJSON
        }
        if !isList, let rows = elements.lazy.compactMap(exportedRows).first {
          return try documents(in: Array(rows), atMost: limit)
        }
        return try checkLengths(of: isList ? elements : [file[...]])
      case UInt8(ascii: "["), UInt8(ascii: "{"): depth += 1
      case UInt8(ascii: "]"), UInt8(ascii: "}"): depth -= 1
      case UInt8(ascii: ",") where depth == 0:
        elements.append(file[start..<index])
        guard elements.count < limit else { throw isList ? .tooMany(limit: limit) : .notJSON }
        start = index + 1
      case UInt8(ascii: "\""): index = endOfText(in: file, from: index + 1)
      default: break
      }
      guard depth >= 0 else { throw .notJSON }
      index += 1
    }
    throw .notJSON
  }

  /// The list in a member of an object, if that member is ``TradeExport/trades``.
  private static func exportedRows(in member: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    guard let list = member.firstIndex(of: UInt8(ascii: "[")) else { return nil }
    let key = member[..<list].lazy.filter { !isBlank($0) }
    return key.elementsEqual("\"trades\":".utf8) ? member[list...] : nil
  }

  private static func checkLengths(of documents: [ArraySlice<UInt8>]) throws(NodeJSONError) -> [ArraySlice<UInt8>] {
    if let long = documents.first(where: { $0.count > maximumDocumentBytes }) {
      throw .notAllowed(path: "a document", reason: "\(long.count) bytes; allowed: at most \(maximumDocumentBytes)")
    }
    return documents
  }

  /// The index of the quotation mark that ends the text which begins at `start`, or the end of the file.
  private static func endOfText(in file: [UInt8], from start: Int) -> Int {
    var index = start
    while index < file.count, file[index] != UInt8(ascii: "\"") {
      index += file[index] == UInt8(ascii: "\\") ? 2 : 1
    }
    return index
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
}

/// What the receipts of some files add up to.
public struct ReceiptSum: Hashable, Sendable {
  /// How many receipts are valid, and how many are not.
  public private(set) var valid = 0, invalid = 0
  /// How many proofs of fraud are valid.
  public private(set) var frauds = 0
  /// How many proofs of broken leases are valid.
  public private(set) var brokenLeases = 0
  /// How many valid receipts repeat a trade. The sums below count each trade once.
  public private(set) var repeated = 0
  /// The total of all trades in micro-units, by the currency's code.
  public private(set) var micros: [String: Int128] = [:]
  /// GPUs times seconds of all leases.
  public private(set) var gpuSeconds: Int128 = 0

  /// The sum of `verdicts`.
  public init(_ verdicts: [ReceiptVerdict]) {
    var trades: Set<String> = []
    for verdict in verdicts where verdict.invoice == nil && verdict.evidence == nil && verdict.shed == nil {
      guard verdict.fraud == nil else {
        frauds += 1
        continue
      }
      guard verdict.brokenLease == nil else {
        brokenLeases += 1
        continue
      }
      guard verdict.valid, let lease = verdict.decoded else {
        invalid += 1
        continue
      }
      valid += 1
      guard trades.insert(lease.trade).inserted else {
        repeated += 1
        continue
      }
      micros[lease.currency, default: 0] += Int128(lease.totalMicros)
      gpuSeconds += Int128(lease.gpus) * Int128((lease.endMs - lease.startMs).seconds)
    }
  }
}
